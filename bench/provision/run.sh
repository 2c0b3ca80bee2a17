#!/usr/bin/env bash
# Provisioning, Mainstay against plain shell, in turn on fresh hosts: 3 masters and 2 workers, cached bundle.
# Usage: bench/provision/run.sh [ROUNDS]; prints the table that bench/provision/RESULTS.md keeps.
set -euo pipefail
name=bench
. "$(dirname "$0")/../harness.sh"
rounds=${1:-3}
bundle=$("$root/mainstay" bundle build -o json 2> /dev/null | jq -r '.[0].directory')
for round in $(seq "$rounds"); do
  fresh_playground --hosts-only
  /usr/bin/time -f %e -o "$out/check-$round" "$root/mainstay" check --playground bench > /dev/null 2>&1
  start=$(date +%s.%N)
  /usr/bin/time -f %M -o "$out/memory-$round" "$root/mainstay" apply --yes --playground bench -o json > "$out/apply-$round.json" 2> "$out/apply-$round.err" || { cat "$out/apply-$round.err"; exit 1; }
  seconds_since "$start" > "$out/mainstay-$round"
  start=$(date +%s.%N)
  "$root/mainstay" apply --yes --playground bench > /dev/null 2>&1
  seconds_since "$start" > "$out/again-$round"
  fresh_playground --hosts-only
  start=$(date +%s.%N)
  bash "$root/bench/provision/by-hand.sh" "$state" "$bundle" 2> "$out/by-hand-$round.err" || { cat "$out/by-hand-$round.err"; exit 1; }
  seconds_since "$start" > "$out/by-hand-$round"
  printf 'round %d: mainstay %.1f s (peak memory %d MB), by hand %.1f s, again %.1f s, check %.1f s\n' "$round" "$(cat "$out/mainstay-$round")" "$(($(tail -n 1 "$out/memory-$round") / 1024))" "$(cat "$out/by-hand-$round")" "$(cat "$out/again-$round")" "$(cat "$out/check-$round")"
done
echo "last round, Mainstay's steps (seconds):"
jq -r '.phases[].steps[] | [(.seconds | tostring), .id] | join("  ")' "$out/apply-$rounds.json"
echo "last round, by hand:"
grep " s  " "$out/by-hand-$rounds.err"
