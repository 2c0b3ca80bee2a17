#!/usr/bin/env bash
# Measures what a client on this machine sees through the virtual IP, during an upgrade and when its master loses power or is removed.
# RESULTS.md describes the method.
# Usage: bench/virtual-ip/run.sh [POWER_LOSSES]
set -euo pipefail
name=vipbench
. "$(dirname "$0")/../harness.sh"
losses=${1:-3}
new=1.37.2
. "$root/bench/probe/probe.sh"
build_probe
apply() { run apply --yes --playground $name "$@"; }
# Waits until the cluster is healthy, and sets $holder to the master that holds the virtual IP.
find_holder() {
  local deadline=$((SECONDS + 120))
  until mainstay status --playground $name -o json > "$out/status.json"; do
    [ $SECONDS -lt $deadline ] || { cat "$out/status.json"; exit 1; }
    sleep 1
  done
  holder=$(jq -r '.addresses[0].holders[0]' "$out/status.json")
}

mainstay bundle build --kubernetes $new > /dev/null 2>&1
fresh_playground --workers 0 --hosts-only
subnet=$(sed -n 's/^  m1: [^0-9]*\([0-9.]*\)[.]11.*/\1/p' "$file")
echo "virtualIP: $subnet.10" >> "$file"
apply
mainstay kubeconfig --playground $name > "$out/admin.conf"
for part in certificate-authority:ca.crt client-certificate:client.crt client-key:client.key; do
  sed -n "s/^ *${part%:*}-data: //p" "$out/admin.conf" | head -n 1 | base64 -d > "$out/${part#*:}"
done

# Runs the command $2... while the probe uses the virtual IP, and prints a row with the title $1.
probe_during() {
  local title=$1 probe
  shift
  rm -f "$out/fifo" "$out/probe.out"
  mkfifo "$out/fifo"
  "$out/probe" "https://$subnet.10:6443" "$out" none=none none < "$out/fifo" > "$out/probe.out" 2> "$out/probe.err" &
  probe=$!
  exec 5> "$out/fifo"
  until grep -qs answers "$out/probe.out"; do
    kill -0 $probe 2> /dev/null || { cat "$out/probe.err" >&2; exit 1; }
    sleep 0.1
  done
  "$@" 5>&-
  exec 5>&-
  wait $probe
  head -n 5 "$out/probe.err" >&2
  awk -v title="$title" '
    /^requests/ {sent = $2; failed = $3}
    /^new/ {printf "| %s | %d of %d | %.2f s | %d of %d |\n", title, $3, $2, $4 / 1000, failed - $3, sent - $2}' "$out/probe.out"
}
# The link goes first. Otherwise the kernel that the hosts share would close the connections, which a machine without power cannot do.
lose_power() {
  mainstay playground cut --name $name "$1" > /dev/null 2>&1
  mainstay playground stop --name $name "$1" > /dev/null 2>&1
  sleep 5
}

echo "| Event | Failed new connections | Longest time without an answer | Failed requests on open connections |"
echo "|---|---|---|---|"
sed -i "s/^kubernetes: .*/kubernetes: $new/" "$file"
apply --only hosts/deliver
probe_during "upgrade to $new" apply
for _ in $(seq "$losses"); do
  find_holder
  [ "$holder" = "$(jq -r .etcd.leader "$out/status.json")" ] && role="the etcd leader" || role="an etcd follower"
  probe_during "power loss of $holder, $role" lose_power "$holder"
  mainstay playground heal --name $name "$holder" > /dev/null 2>&1
  mainstay playground start --name $name "$holder" > /dev/null 2>&1
done
find_holder
sed -i "/^  $holder: /d" "$file"
probe_during "removal of $holder" apply --remove "$holder"
