# Builds the packages, and an image in which `wavetank test` runs your tests. See docs/reference/systems.md.
FROM debian:13 AS toolchain
COPY --from=mambaorg/micromamba /bin/micromamba /usr/local/bin/
COPY cmake /src/cmake
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates libc6-dev binutils && /src/cmake/toolchain.sh

FROM toolchain AS build
WORKDIR /src
COPY . .
RUN ./dev package --quick

FROM scratch AS packages
COPY --from=build /src/dist /

FROM toolchain
COPY --from=build /src/dist /opt/wavetank
COPY --from=golang:1.27 /usr/local/go /usr/local/go
COPY --from=node:26 /usr/local /opt/node
COPY --from=maven:3.10 /usr/share/maven /opt/maven
ENV WAVETANK_DIST=/opt/wavetank PATH=/opt/venv/bin:/usr/local/go/bin:/opt/node/bin:/opt/maven/bin:$PATH
RUN apt-get update && apt-get install -y --no-install-recommends "$WAVETANK_DIST"/*.deb \
      make pkg-config librdkafka-dev catch2 libgtest-dev librapidcheck-dev openjdk-25-jdk-headless \
    && rm -rf /var/lib/apt/lists/*
RUN python3 -m venv /opt/venv && pip install --no-cache-dir "$WAVETANK_DIST"/wavetank-*.whl pytest
WORKDIR /project
