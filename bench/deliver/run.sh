#!/usr/bin/env bash
# Artifacts for three masters and two workers over a slow line, against one host that is sent the same files by tar, gzip and ssh.
# Usage: bench/deliver/run.sh [MBIT [EARLIER]]; prints the table that bench/deliver/RESULTS.md keeps. EARLIER: the launcher of an earlier
# release, which is compared on the bridge without a limit.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
rate=${1:-20}
name=deliverbench
folder=${XDG_DATA_HOME:-$HOME/.local/share}/mainstay/playground/$name
trap '"$root/mainstay" playground down --name $name > /dev/null 2>&1' EXIT
bundle=$("$root/mainstay" bundle build -o json 2> /dev/null | grep '"directory"' | cut -d'"' -f4)
address() { sed -n "s/^  $1: //p" "$folder/cluster.yaml"; }
make_hosts() {
  "$root/mainstay" playground down --name $name > /dev/null 2>&1 || true
  "$root/mainstay" playground up --name $name --hosts-only > /dev/null 2>&1
  bridge=$(ip -o route get "$(address m1)" | sed 's/.* dev \([^ ]*\) .*/\1/')
}
deliver() { "$1" apply --yes --accept-new-host-keys --playground $name --only hosts/deliver; }
sent() { echo $(($(< "/sys/class/net/$bridge/statistics/tx_bytes") / 1000000)); }
row() { # WHAT COMMAND...
  local what=$1 before began=${EPOCHREALTIME/./}
  before=$(sent)
  shift
  "$@" > /dev/null 2>&1
  echo "| $what | $(((${EPOCHREALTIME/./} - began) / 1000000)) s | $(($(sent) - before)) MB |"
}
by_hand() {
  tar -cC "$bundle" --exclude '*.gz' . | gzip -1 |
    ssh -i "$folder/id_ed25519" -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null "root@$(address m2)" 'cat > /root/bundle.tgz'
}
echo "| | took | sent |"
echo "|---|---|---|"
make_hosts
row "no limit, five hosts" deliver "$root/mainstay"
if [ -n "${2:-}" ]; then
  "$2" bundle build > /dev/null 2>&1
  make_hosts
  row "no limit, five hosts, the earlier release" deliver "$2"
fi
make_hosts
# what this machine sends, not what hosts send each other
tc qdisc add dev "$bridge" root tbf rate "${rate}mbit" burst 256kb latency 50ms
row "$rate Mbit/s, five hosts" deliver "$root/mainstay"
row "$rate Mbit/s, one host by tar, gzip and ssh" by_hand
