#!/usr/bin/env bash
# Compares everyday commands and idle nodes with an earlier commit. Each program creates its own playground in each round.
# Usage: bench/status/run.sh COMMIT [ROUNDS]
set -euo pipefail
name=daily
. "$(dirname "$0")/../harness.sh"

# The CPU time of Mainstay's running services and of their finished children, in hundredths of a second.
service_time() {
  local file
  for file in $(grep -ls "/mainstay-$name-.*/mainstay-[a-z-]*[.]service\$" /proc/[0-9]*/cgroup); do cat "${file%/*}/stat" 2> /dev/null || true; done |
    awk '{sum += $14 + $15 + $16 + $17} END {print sum}'
}
use() {
  local root=$root start before
  [ "$1" = current ] || root=$out/baseline
  start=$EPOCHREALTIME
  run playground up --name $name
  seconds_since "$start" >> "$out/up.$1"
  # The new cluster settles, and the hosts fill their caches.
  measure warm-up status
  measure warm-up plan
  before=$(service_time)
  sleep 10
  echo "($(service_time) - $before) / 10" | bc -l >> "$out/idle.$1"
  measure "status.$1" status
  measure "plan.$1" plan
  [ "$1" != current ] || measure verify verify
  delete_playground
}

build_baseline "${1:?name a commit}"
run bundle build
delete_playground
alternate "${2:-5}" use
compare status '`status`, s'
compare plan 'empty `plan`, s'
compare up '`playground up`, s'
compare idle 'idle services, % of a core'
row verify '`verify`'
