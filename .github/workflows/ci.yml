# This workflow passes actionlint, but has not been run yet.
name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-latest
    # .ci/run installs Debian packages as root.
    container: rust:1.100-trixie
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run
  quick:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: "3.12"
      - run: rustup update stable
      # The two commands of the README, in the usual shell of each system.
      - run: cargo run --locked -- examples/ring.rs --error deadlock
      - run: cargo test --locked --no-fail-fast
      - run: packaging/smoke target/debug/paramcheck
        shell: bash
      - run: cargo check --locked --all-targets --features thorough
