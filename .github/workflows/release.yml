# This workflow passes actionlint, but has not been run yet.
# Pushing a tag such as v0.1.0 drafts a release with the packages for Linux, macOS and Windows.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  build:
    strategy:
      matrix:
        os: [ubuntu-22.04, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-python@v5
        with:
          python-version: "3.12"
      - run: rustup update stable
      - run: packaging/build archive wheel
      - run: |
          mkdir target/unpacked
          tar -xzf target/packages/paramcheck-*.tar.gz -C target/unpacked --strip-components 1
          packaging/smoke target/unpacked/bin/paramcheck
      - if: runner.os == 'Linux'
        run: packaging/build extension && packaging/test
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.os }}
          path: target/packages
  draft:
    needs: build
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          merge-multiple: true
      - run: gh release create "$GITHUB_REF_NAME" ./* --repo "$GITHUB_REPOSITORY" --draft --generate-notes
        env:
          GH_TOKEN: ${{ github.token }}
