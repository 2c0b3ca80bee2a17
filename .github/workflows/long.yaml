name: Long tests
on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  long:
    uses: ./.github/workflows/hosts.yaml
    with:
      tier: --long

  # These classes share one cluster, so that it is encrypted and customized before it is restored, moved and upgraded.
  history:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: sudo -E env "PATH=$PATH" ./check --long Security Settings Etcd Move Life Upgrade
