# Runs each entry of "./check TIER --list" in a job of its own.
name: Tests on hosts
on:
  workflow_call:
    inputs:
      tier:
        description: e2e or --long
        type: string
        required: true
permissions:
  contents: read
env:
  TIER: ${{ inputs.tier }}

jobs:
  list:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        shell: bash
        run: ./check "$TIER" --list | jq -Rnr '"names=\([inputs | split(" ")[0]])"' >> "$GITHUB_OUTPUT"

  test:
    name: ${{ matrix.name }}
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.list.outputs.names) }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # Some tests build the first release.
      - uses: ./.github/actions/setup
      - run: sudo -E env "PATH=$PATH" ./check "$TIER" "$NAME"
        env:
          NAME: ${{ matrix.name }}
      - if: failure()
        run: cat .check.log
