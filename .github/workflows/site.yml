# This workflow passes actionlint, but has not been run yet.
# Publishes the book, with the playground in its folder `playground`, on GitHub Pages.
name: Site
on: workflow_dispatch
permissions:
  contents: read
  pages: write
  id-token: write
jobs:
  site:
    runs-on: ubuntu-latest
    environment: github-pages
    steps:
      - uses: actions/checkout@v4
      - uses: mamba-org/setup-micromamba@v2
      - run: bash -c 'source .ci/common && install_mdbook' .ci/site
      - run: target/tools/mdbook/bin/mdbook build docs
      - run: web/playground
      - uses: actions/upload-pages-artifact@v3
        with:
          path: target/book
      - uses: actions/deploy-pages@v4
