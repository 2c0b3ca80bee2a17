# A GitHub Actions workflow that plans each pull request, and applies that plan after the merge.
# Copy this file to .github/workflows/cluster.yml, and change.sh to ci/change.sh. See docs/tasks/server-api.md.
name: cluster

on:
  # With this event, the workflow comes from main, so a pull request cannot name another author.
  pull_request_target:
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
  # The people whose name in the server is not their GitHub login.
  MAINSTAY_USERS: '{"octocat": "oidc:octocat@example.com"}'

defaults:
  run:
    # The script must run in the directory that contains cluster.yaml. It uploads all tracked files of that directory.
    working-directory: cluster

jobs:
  plan:
    # Do not plan pull requests from forks: planning can reveal the cluster's passwords.
    if: github.event_name == 'pull_request_target' && github.event.pull_request.head.repo.full_name == github.repository
    runs-on: ubuntu-latest
    # Restrict this environment to the branch main, so that no other workflow can read its token.
    environment: cluster-plan
    steps:
      - uses: actions/checkout@v4
        with: {persist-credentials: false}
      # These files are only uploaded. Never run anything from this directory.
      - uses: actions/checkout@v4
        with:
          ref: ${{ github.event.pull_request.head.sha }}
          path: proposed
          persist-credentials: false
      - run: test ! -L cluster && cd cluster && bash "$GITHUB_WORKSPACE/ci/change.sh" plan
        working-directory: proposed
        env:
          # A token with the role planner.
          MAINSTAY_TOKEN: ${{ secrets.MAINSTAY_PLAN_TOKEN }}
          MAINSTAY_AUTHORS: ${{ github.event.pull_request.user.login }} ${{ github.actor }}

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
          MAINSTAY_APPROVER: ${{ github.actor }}
