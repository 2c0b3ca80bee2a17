#!/usr/bin/env bash
# Compares an empty plan with 504 objects in eight add-ons to one without add-ons.
# Usage: bench/addons/plan.sh [ROUNDS]; prints the table that bench/addons/RESULTS.md keeps.
set -euo pipefail
rounds=${1:-2} name=addons-bench
. "$(dirname "$0")/../harness.sh"
fresh_playground --masters 1 --workers 0
cp -r "$(dirname "$0")/chart" "$out"
cp "$file" "$out/without.yaml"
# The cluster is busy right after a change.
plans() { for series in warm-up warm-up "$1" "$1" "$1"; do measure "$series" plan; done; }

for _ in $(seq "$rounds"); do
  echo addons: >> "$file"
  for addon in app{1..8}; do echo "  $addon: {chart: $out/chart, namespace: $addon}"; done >> "$file"
  run apply --yes --playground "$name"
  plans with
  cp "$out/without.yaml" "$file"
  run apply --yes --playground "$name" --remove=app{1..8}
  plans without
done
echo '| Measurement | Median | Worst |'
echo '|---|---|---|'
row with 'an empty `plan` with 504 objects in eight add-ons'
row without 'baseline: an empty `plan` without add-ons'
