# The Go modules of the bundle follow upstream's releases instead. bundle/pin.sh updates them.
version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /dev/analyzers]
    schedule: {interval: weekly}
    groups:
      compatible:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/setup]
    schedule: {interval: monthly}
    groups:
      actions:
        patterns: ["*"]
