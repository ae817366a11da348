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
