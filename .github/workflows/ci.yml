# The logic is in ./dev and .ci/run, where anyone can run it. See docs/checks.md.
name: CI

on:
  pull_request:
  push:
    branches: [main]
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        task: ${{ github.ref_type == 'tag' && fromJSON('["checks", "release"]') || fromJSON('["checks"]') }}
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      # The tests use namespaces and fixed addresses, and need a process that reaps orphans.
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git bzip2
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$PWD"
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - if: matrix.task == 'checks'
        run: .ci/run
      - if: matrix.task == 'release'
        run: ./dev release --assets "$GITHUB_REF_NAME"
      - if: matrix.task == 'release'
        uses: actions/upload-artifact@v4
        with:
          name: assets
          path: dist/assets
          if-no-files-found: error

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
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: actions/download-artifact@v4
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
      - uses: actions/download-artifact@v4
        with:
          name: assets
          path: assets
      - run: gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md."
      - run: gh release upload "$GITHUB_REF_NAME" assets/* --clobber
