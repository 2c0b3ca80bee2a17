#!/usr/bin/env bash
# Compares an empty plan with 504 objects in eight add-ons to one without add-ons.
# Usage: bench/addons/plan.sh [ROUNDS]; prints the table that bench/addons/RESULTS.md keeps.
set -euo pipefail
rounds=${1:-7} size=(--masters 1 --workers 0)
. "$(dirname "$0")/cluster.sh"
# A new cluster is busy at first, which would slow down the baseline.
for _ in 1 2 3 4 5; do measure warm-up plan; done
for _ in $(seq "$rounds"); do measure without plan; done
cp -r "$(dirname "$0")/chart" "$out"
echo addons: >> "$file"
for addon in app{1..8}; do echo "  $addon: {chart: $out/chart, namespace: $addon}"; done >> "$file"
run apply --yes --playground "$name"
for _ in $(seq "$rounds"); do measure with plan; done
echo '| Measurement | Median | Worst |'
echo '|---|---|---|'
row with 'an empty `plan` with 504 objects in eight add-ons'
row without 'baseline: an empty `plan` without add-ons'
