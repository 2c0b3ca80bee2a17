#!/usr/bin/env bash
# Compares the replacement of two workers with an earlier commit. Each program creates its own cluster, and replaces the workers in each round.
# Usage: bench/servers/replace.sh COMMIT [ROUNDS]
set -euo pipefail
name=replace
. "$(dirname "$0")/../harness.sh"

workers() { mainstay status --playground $name -o json | jq -r '.nodes[] | select(.role == "worker") | .name'; }
# The seconds from the order of the server of the node $1 until its cloud-init has finished.
boot_time() {
  stat -c %.3Y "$state"/orders/*"$1".user-data "$state"/hosts/*"$1"/root/var/lib/cloud/instances/*/boot-finished | paste -s | awk '{print $2 - $1}'
}
replace() {
  local root=$root worker
  [ "$1" = current ] || root=$out/baseline
  # Release 0.3.0 cannot reset a host whose prepared disk has the artifacts of a later version.
  rm -rf "${XDG_CACHE_HOME:-$HOME/.cache}/mainstay/prepared"
  run playground up --name $name --provider
  for _ in $(seq "$2"); do
    # shellcheck disable=SC2046 # words
    measure "total.$1" apply --yes $(workers | sed 's/^/--replace /')
    for worker in $(workers); do boot_time "$worker"; done | paste -sd + | bc >> "$out/boot.$1"
  done
  paste "$out"/{total,boot}."$1" | awk '{print $1 - $2}' > "$out/beyond.$1"
  delete_playground
}

build_baseline "${1:?name a commit}"
run bundle build
delete_playground
for side in baseline current; do replace $side "${2:-3}"; done
compare total 'replacing two workers, s'
compare boot 'their boots, s'
compare beyond 'beyond their boots, s'
