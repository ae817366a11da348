# The logic is in ./dev and .ci/run, where anyone can run it. See tools/ci/README.md.
name: CI

on:
  pull_request:
  push:
    branches: [main]
    tags: ["v*"]
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  merge:
    uses: ./.github/workflows/group.yml
    with:
      group: merge

  plan:
    if: github.event_name != 'pull_request'
    runs-on: ubuntu-24.04
    outputs:
      scope: ${{ steps.plan.outputs.scope }}
      groups: ${{ steps.plan.outputs.groups }}
    steps:
      - uses: actions/checkout@v7
      - id: plan
        shell: bash
        run: |
          scope=all
          if [ "$GITHUB_EVENT_NAME $GITHUB_REF_TYPE" = "push branch" ]; then scope=push; fi
          groups=$(.ci/run --list-groups "$scope" | sed 's/"merge", //')
          if [ "$GITHUB_REF_TYPE" = tag ]; then groups="${groups%]}, \"assets\"]"; fi
          printf 'scope=%s\ngroups=%s\n' "$scope" "$groups" >>"$GITHUB_OUTPUT"

  groups:
    needs: [merge, plan]
    strategy:
      fail-fast: false
      matrix:
        group: ${{ fromJSON(needs.plan.outputs.groups) }}
    uses: ./.github/workflows/group.yml
    with:
      group: ${{ matrix.group }}

  arm:
    needs: plan
    if: needs.plan.outputs.scope == 'all'
    runs-on: ubuntu-24.04-arm
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git bzip2 libc6-dev binutils postgresql gdb maven
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: stable
          cache: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: cmake/toolchain.sh
      - run: git config --global --add safe.directory "$PWD"
      - run: ./dev test
      - run: ./dev test -L '^merge$' -R '^(process|machine|deterministic)\.' -E seccomp

  ubuntu:
    needs: plan
    if: needs.plan.outputs.scope == 'all'
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: sudo rm -f /usr/local/bin/cmake /usr/local/bin/ctest && sudo env "PATH=$PATH" cmake/toolchain.sh
      - run: python3 -B tests/install/follow.py readme --here

  fedora:
    needs: plan
    if: needs.plan.outputs.scope == 'all'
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
    needs: plan
    if: needs.plan.outputs.scope == 'all'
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
    needs: plan
    if: needs.plan.outputs.scope == 'all'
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
    needs: groups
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
          node-version: 26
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
