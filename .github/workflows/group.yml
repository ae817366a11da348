# Runs one group of `.ci/run`, or makes the assets of a release. ci.yml calls it.
name: Group

on:
  workflow_call:
    inputs:
      group:
        type: string
        required: true

permissions:
  contents: read

jobs:
  run:
    env:
      CCACHE_DIR: /tmp/ccache
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      # The tests use namespaces and fixed addresses, and need a process that reaps orphans.
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git bzip2 libc6-dev binutils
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
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: cmake/toolchain.sh
      # The other groups take the development build from the compiler cache of `merge`.
      - if: inputs.group != 'merge'
        uses: actions/download-artifact@v8
        with:
          name: ccache
          path: ${{ env.CCACHE_DIR }}
      - if: inputs.group != 'assets'
        run: .ci/run --group ${{ inputs.group }}
      - if: inputs.group == 'merge' && github.event_name != 'pull_request'
        uses: actions/upload-artifact@v7
        with:
          name: ccache
          path: ${{ env.CCACHE_DIR }}
          compression-level: 0
          retention-days: 3
          overwrite: true
          if-no-files-found: error
      - if: inputs.group == 'assets'
        run: ./dev release --assets "$GITHUB_REF_NAME"
      - if: inputs.group == 'assets'
        uses: actions/upload-artifact@v7
        with:
          name: assets
          path: dist/assets
          if-no-files-found: error
