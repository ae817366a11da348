# The logic is in ./dev and .ci/run, where anyone can run it. See tools/ci/README.md.
name: CI

on:
  pull_request:
  push:
    branches: [main]
    tags: ["v*"]

permissions:
  contents: read

jobs:
  tasks:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        shell: bash
        run: |
          names=$(.ci/run --list | jq -c 'if env.GITHUB_REF_TYPE == "tag" then . + ["assets"] else . end')
          if [ "$GITHUB_EVENT_NAME" = pull_request ]; then names='["merge"]'; fi
          echo "names=$names" >>"$GITHUB_OUTPUT"

  build:
    needs: tasks
    strategy:
      fail-fast: false
      matrix:
        task: ${{ fromJSON(needs.tasks.outputs.names) }}
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      # The tests use namespaces and fixed addresses, and need a process that reaps orphans.
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git bzip2
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-go@v7
        with:
          go-version: stable
          cache: false
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - if: matrix.task != 'assets'
        run: .ci/run ${{ matrix.task }}
      - if: matrix.task == 'assets'
        run: ./dev release --assets "$GITHUB_REF_NAME"
      - if: matrix.task == 'assets'
        uses: actions/upload-artifact@v7
        with:
          name: assets
          path: dist/assets
          if-no-files-found: error

  arm:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04-arm
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git postgresql npm gdb default-jdk-headless maven
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: stable
          cache: false
      - run: git config --global --add safe.directory "$PWD"
      - run: ./dev test
      - run: ./dev test -L '^merge$' -R '^(process|machine|deterministic)\.' -E seccomp

  ubuntu:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - run: python3 -B tests/install/follow.py readme --here

  fedora:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    container:
      image: fedora:latest
      options: --privileged --init
    steps:
      - run: dnf install -y git python3 gawk
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$PWD"
      - run: python3 -B tests/install/follow.py readme --here

  macos:
    if: github.event_name != 'pull_request'
    runs-on: macos-latest
    steps:
      - uses: actions/checkout@v7
      - run: brew install cmake ninja pkgconf boost abseil protobuf openssl@3 zstd lz4 snappy xxhash cli11 re2 catch2 librdkafka kcat
      - run: /bin/bash dev run --once
      - run: /bin/bash dev test
      - name: Without a compiler, pip installs the package alone
        run: python3 -m venv build/bare && CXX=false build/bare/bin/pip install . && build/bare/bin/python -c 'import wavetank'
      - run: python3 -m venv build/venv && build/venv/bin/pip install . && build/venv/bin/wavetank demo --once

  windows:
    if: github.event_name != 'pull_request'
    runs-on: windows-latest
    defaults:
      run:
        shell: msys2 {0}
    steps:
      - uses: actions/checkout@v7
      - uses: msys2/setup-msys2@v2
        with:
          msystem: UCRT64
          pacboy: >-
            gcc:p cmake:p ninja:p pkgconf:p boost:p abseil-cpp:p protobuf:p openssl:p zlib:p zstd:p lz4:p snappy:p xxhash:p
            cli11:p re2:p catch:p
      - run: cmake -G Ninja -B build && cmake --build build --parallel 3
      - run: ctest --test-dir build --output-on-failure -L quick

  smoke:
    if: github.ref_type == 'tag'
    needs: build
    strategy:
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 20
      - uses: actions/download-artifact@v8
        with:
          name: assets
          path: assets
      - run: tar -xzf assets/wavetank-*-wasm.tar.gz && ./dev smoke wavetank-*-wasm

  publish:
    needs: smoke
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: assets
          path: assets
      - run: gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md."
      - run: gh release upload "$GITHUB_REF_NAME" assets/* --clobber
