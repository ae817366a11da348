# Builds the packages, and an image in which `wavetank test` runs your tests. See docs/reference/systems.md.
FROM debian:13 AS build
WORKDIR /src
COPY . .
RUN ./dev package --quick

FROM scratch AS packages
COPY --from=build /src/dist /

FROM debian:13
COPY --from=build /src/dist /opt/wavetank
ENV WAVETANK_DIST=/opt/wavetank PATH=/opt/venv/bin:$PATH
RUN apt-get update && apt-get install -y --no-install-recommends "$WAVETANK_DIST"/*.deb ca-certificates \
      g++ cmake make pkg-config librdkafka-dev catch2 libgtest-dev librapidcheck-dev \
      python3-venv golang-go default-jdk-headless maven nodejs npm \
    && rm -rf /var/lib/apt/lists/*
RUN python3 -m venv /opt/venv && pip install --no-cache-dir "$WAVETANK_DIST"/wavetank-*.whl pytest
WORKDIR /project
