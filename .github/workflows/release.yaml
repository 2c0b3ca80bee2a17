name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read

jobs:
  check:
    uses: ./.github/workflows/check.yaml

  package:
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    strategy:
      matrix:
        include:
          - {runner: ubuntu-24.04, forms: tar.gz deb rpm oci zip}
          - {runner: ubuntu-24.04-arm, forms: tar.gz deb rpm oci}
    steps:
      - uses: actions/checkout@v5
      - run: packaging/release-notes.sh "$GITHUB_REF_NAME"
      - uses: ./.github/actions/setup
      # The packages contain the host tools, which are verified with Debian's keys.
      - run: sudo apt-get update && sudo apt-get install -y debian-archive-keyring
      - run: ./package ${{ matrix.forms }}
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.runner }}
          path: dist/mainstay*

  publish:
    needs: [check, package]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v5
        with:
          path: dist
          merge-multiple: true
      - run: sha256sum mainstay* > SHA256SUMS
        working-directory: dist
      - run: |
          packaging/release-notes.sh "$GITHUB_REF_NAME" > notes.md
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file notes.md dist/*
        env:
          GH_TOKEN: ${{ github.token }}
