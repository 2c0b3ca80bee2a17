#!/usr/bin/env bash
# Compares a creation that includes the servers with one on hosts that are already running.
# Usage: bench/servers/run.sh [ROUNDS]
set -euo pipefail
name=servers
. "$(dirname "$0")/../harness.sh"

create() {
  local state=${file%/*}
  if [ "$1" = current ]; then fresh_playground --hosts-only --provider; else fresh_playground --hosts-only; fi
  measure "apply.$1" apply --yes
  # From the first order until cloud-init has finished on all servers.
  [ "$1" != current ] || stat -c %.3Y "$state"/orders/*.user-data "$state"/hosts/*/root/var/lib/cloud/instances/*/boot-finished |
    sort -n | awk 'NR == 1 {first = $1} END {print $1 - first}' >> "$out/boot"
}

run bundle build
alternate "${1:-3}" create
compare apply '`apply`, s'
row boot 'boot'
paste "$out"/{apply.current,apply.baseline,boot} | awk '{print $1 - $2 - $3}' > "$out/added"
row added 'added beyond the boot'
