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
      - if: failure()
        run: cat .check.log

  suites:
    uses: ./.github/workflows/hosts.yaml
    with:
      tier: e2e
