# A GitHub Actions workflow that plans each pull request, and applies that plan after the merge.
# Copy this file to .github/workflows/cluster.yml, and change.sh to ci/change.sh. See docs/tasks/server-api.md.
name: cluster

on:
  pull_request:
    branches: [main]
    paths: ["cluster/**"]
  push:
    branches: [main]
    paths: ["cluster/**"]

permissions:
  contents: read

env:
  MAINSTAY_URL: https://mainstay.example.com
  MAINSTAY_CLUSTER: demo

defaults:
  run:
    # The script must run in the directory that contains cluster.yaml. It uploads all tracked files of that directory.
    working-directory: cluster

jobs:
  plan:
    # A pull request from a fork gets no secrets.
    if: github.event_name == 'pull_request' && github.event.pull_request.head.repo.full_name == github.repository
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: bash "$GITHUB_WORKSPACE/ci/change.sh" plan
        env:
          MAINSTAY_TOKEN: ${{ secrets.MAINSTAY_PLAN_TOKEN }}

  apply:
    if: github.event_name == 'push'
    runs-on: ubuntu-latest
    # Restrict this environment to the branch main, so that a pull request cannot read its token.
    environment: cluster
    concurrency: cluster
    steps:
      - uses: actions/checkout@v4
      - run: bash "$GITHUB_WORKSPACE/ci/change.sh" apply
        env:
          # If the cluster requires a second person, this token must belong to a different user than the plan job's token.
          MAINSTAY_TOKEN: ${{ secrets.MAINSTAY_APPLY_TOKEN }}
