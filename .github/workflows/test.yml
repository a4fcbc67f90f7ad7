name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
    inputs:
      release:
        description: Also build, test and upload the release files
        type: boolean
        default: false

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      jobs: ${{ steps.list.outputs.jobs }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: ./dev list-jobs >>"$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.job }} on ${{ matrix.architecture }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        job: ${{ fromJSON(needs.list.outputs.jobs) }}
        architecture: [x86_64]
        include:
          - { job: all, architecture: aarch64 }
    runs-on: ${{ matrix.architecture == 'aarch64' && 'ubuntu-24.04-arm' || 'ubuntu-24.04' }}
    timeout-minutes: 240
    container:
      image: buildpack-deps:bookworm-scm # Debian 12 with git
      options: --init --privileged --shm-size 1g # tests leave orphans to be reaped, and mount file systems
    env:
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the linters and the compatibility tests read earlier releases
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2 # for the toolchain, and the test servers that Debian lacks
        with:
          init-shell: none
      - run: ./dev toolchain
      - uses: actions/setup-go@v6 # for the tests' NATS server, and the plugin bento
        with:
          go-version-file: plugins/bento/go.mod
          cache: false
      - uses: dtolnay/rust-toolchain@master
        if: matrix.job == 'rust'
        with:
          toolchain: "1.100"
          components: clippy, rustfmt
      # The workspace belongs to the runner's user, and the host trusts no plugin below another user's directory.
      - run: ./dev copy-to /source
      - run: ./dev ci ${{ matrix.job }}
        working-directory: /source
      - run: ./dev ci release
        if: inputs.release && matrix.job == 'all'
        working-directory: /source
      - run: ./dev plugin bento
        if: inputs.release && matrix.job == 'all'
        working-directory: /source
      - uses: actions/setup-java@v5
        if: inputs.release && matrix.job == 'all'
        with:
          distribution: temurin
          java-version: "25"
      - uses: stCarolas/setup-maven@v5
        if: inputs.release && matrix.job == 'all'
        with:
          maven-version: 3.10.3
      - run: ./dev plugin debezium
        if: inputs.release && matrix.job == 'all'
        working-directory: /source
      - uses: actions/upload-artifact@v4
        if: inputs.release && matrix.job == 'all'
        with:
          name: dist-${{ matrix.architecture }}
          path: /source/build/dist
          if-no-files-found: error
