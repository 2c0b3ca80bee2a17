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
