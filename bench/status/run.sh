#!/usr/bin/env bash
# Compares the status of a healthy cluster with that of an earlier commit, and measures verify.
# Usage: bench/status/run.sh COMMIT [ROUNDS]
set -euo pipefail
name=statusbench
. "$(dirname "$0")/../harness.sh"

git clone -q "$root" "$out/checkout"
git -C "$out/checkout" checkout -q "${1:?name a commit}"
root=$out/checkout run --version
fresh_playground --masters 3 --workers 2
measure warm-up status
root=$out/checkout measure warm-up status
for _ in $(seq "${2:-9}"); do
  root=$out/checkout measure baseline status
  measure current status
done
for _ in 1 2 3; do measure verify verify; done
row current "This checkout"
row baseline "Baseline: $1"
row verify "verify"
