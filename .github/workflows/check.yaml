name: Check
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
permissions:
  contents: read
concurrency:
  group: check-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: sudo -E env "PATH=$PATH" ./check
      - run: sudo -E env "PATH=$PATH" ./check lint
      - if: failure()
        run: cat .check.log

  suites:
    uses: ./.github/workflows/hosts.yaml
    with:
      tier: e2e

  macos:
    runs-on: macos-15
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - run: /bin/bash ./mainstay --version
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: /bin/bash ./package zip
      - run: unzip -q dist/*.zip -d unpacked && sh unpacked/*/mainstay --version
