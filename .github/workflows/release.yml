# This workflow passes actionlint, but has not been run yet. CONTRIBUTING.md lists the accounts and settings that it needs.
# Pushing a tag such as v0.1.0 publishes the archives, the wheels and the extension. A manual run only builds and tests them.
name: Release
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
permissions:
  contents: read
defaults:
  run:
    shell: bash
jobs:
  metadata:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - name: Cargo.toml names this repository
        run: test "$(packaging/repository)" = "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - name: The tag is the version of the program and of the extension
        if: github.event_name == 'push'
        run: |
          test "v$(sed -n 's/^version = "\(.*\)"$/\1/p' Cargo.toml)" = "$GITHUB_REF_NAME"
          test "v$(jq -r .version editors/vscode/package.json)" = "$GITHUB_REF_NAME"
  build:
    needs: metadata
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, ubuntu-24.04-arm, macos-latest, macos-15-intel, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: "3.12"
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: rustup update stable
      - run: packaging/build archive wheel
      - name: Test the archive
        run: |
          if [ "$RUNNER_OS" = Windows ]; then
            python3 -m zipfile --extract target/packages/*.zip target/unpacked
          else
            mkdir target/unpacked && tar -xzf target/packages/*.tar.gz -C target/unpacked
          fi
          folders=(target/unpacked/*)
          packaging/smoke "${folders[0]}/bin/paramcheck"
      - name: Test the wheel with its solver
        run: |
          wheels=(target/packages/*.whl)
          python3 -m pip install "${wheels[0]}[z3]"
          paramcheck examples/variables/bank.rws --engine z3 --property safe | grep proved
      - if: matrix.os == 'ubuntu-latest'
        run: packaging/build extension && packaging/test
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.os }}
          path: target/packages
  # Each destination is a job of its own, so that a failed one can be run again.
  github:
    if: github.event_name == 'push'
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - run: sha256sum paramcheck-* >SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" ./* --repo "$GITHUB_REPOSITORY" --verify-tag --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}
  wheels:
    if: github.event_name == 'push'
    needs: build
    runs-on: ubuntu-latest
    environment: release
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - run: mkdir dist && mv ./*.whl dist
      - uses: pypa/gh-action-pypi-publish@release/v1
  extension:
    if: github.event_name == 'push'
    needs: build
    runs-on: ubuntu-latest
    environment: release
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: ubuntu-latest
          path: editors/vscode
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: npm ci && npx vsce publish --packagePath paramcheck-*.vsix
        working-directory: editors/vscode
        env:
          VSCE_PAT: ${{ secrets.VSCE_PAT }}
