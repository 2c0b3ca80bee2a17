#!/usr/bin/env bash
# Measures automatic renewal and a CA rotation under load. Usage: bench/unattended/run.sh [rotation] [renewal]; both by default.
# It prints the rows of bench/unattended/RESULTS.md.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
parts=" ${*:-rotation renewal} "
name=unattended-bench
state=${XDG_DATA_HOME:-$HOME/.local/share}/mainstay/playground/$name
out=$(mktemp -d)
log=$out/log
playground() { "$root/mainstay" playground "$1" --name $name "${@:2}"; }
quietly() { "$@" > "$log" 2>&1 || { tail -n 30 "$log" >&2; exit 1; }; }
mainstay() { quietly "$root/mainstay" "$@" --yes --playground $name; }
trap 'playground down > /dev/null 2>&1; rm -rf "$out"' EXIT
on() {
  ssh -i "$state/id_ed25519" -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -o LogLevel=ERROR -o ConnectTimeout=2 \
    "root@$(sed -n "s/^  $1: //p" "$state/cluster.yaml")" "export KUBECONFIG=/etc/kubernetes/admin.conf; ${*:2}"
}
# Waits up to ten minutes for the script $2 to succeed on host $1.
await() {
  local deadline=$((SECONDS + 600))
  until on "$@" > /dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { echo "timed out on $*" >&2; exit 1; }
    sleep 1
  done
}
. "$root/bench/load.sh"
token_kubeconfig() { on m1 'grep -v client- $KUBECONFIG; echo "    token: $(kubectl create token default --duration 1h)"'; }
# Waits until each of the masters $@ has renewed its certificates three more times.
await_three_generations() {
  local master since=$EPOCHSECONDS
  for master; do await "$master" "[ \$(journalctl -u mainstay-renewal --since @$since | grep -c 'Renewed certificates') -ge 3 ]"; done
}
workloads() { on m1 "kubectl get pods -A -l '!tier' -o jsonpath='{.items[*].status.containerStatuses[*].containerID}'"; }

quietly playground down
quietly playground up

if [[ $parts = *' rotation '* ]]; then
  before=$(workloads)
  token_kubeconfig | start_load 20
  start=$SECONDS
  mainstay certs rotate-ca
  echo "| \`certs rotate-ca\` | $((SECONDS - start)) s | $(stop_load) |"
  [ "$(workloads)" = "$before" ] && echo "no workload container restarted"
fi

if [[ $parts = *' renewal '* ]]; then
  echo 'certificates: {validity: 2m}' >> "$state/cluster.yaml"
  mainstay apply
  mainstay certs renew --all
  token_kubeconfig | start_load 20
  start=$SECONDS
  await_three_generations m1 m2 m3
  echo "| three generations of certificates | $((SECONDS - start)) s | $(stop_load) |"

  quietly playground stop m3
  await m1 kubectl get namespace default
  token_kubeconfig | start_load 20
  start=$SECONDS
  await_three_generations m1 m2
  echo "| the same with one master powered off | $((SECONDS - start)) s | $(stop_load) |"

  for host in m1 m2 w1 w2; do
    on $host sync
    quietly playground stop $host
  done
  # No host is running that could be asked whether its certificates have expired.
  sleep 125
  start=$SECONDS
  for host in m1 m2 m3 w1 w2; do quietly playground start $host; done
  await m1 kubectl --request-timeout 3s get --raw /readyz
  echo "| from power-on with expired certificates until the API is ready | $((SECONDS - start)) s | |"
fi
