#!/usr/bin/env bash
# Adopts a kubeadm cluster of one master and one worker and grows it to three masters, under load. The baseline is the same growth of a
# cluster that Mainstay created. Usage: bench/adopt/run.sh [ROUNDS]; prints the table that bench/adopt/RESULTS.md keeps.
set -euo pipefail
root=$(cd "$(dirname "$0")/../.." && pwd)
rounds=${1:-3}
name=adopt-bench
state=${XDG_DATA_HOME:-$HOME/.local/share}/mainstay/playground/$name
file=$state/cluster.yaml
out=$(mktemp -d)
mainstay() { "$root/mainstay" "$@"; }
trap 'mainstay playground down --name $name > /dev/null 2>&1; rm -rf "$out"' EXIT
run() { "$@" > "$out/log" 2>&1 || { tail -n 20 "$out/log" >&2; exit 1; }; }
on() { mainstay playground exec --name $name "$1" -- bash -c "PATH=/usr/local/bin:\$PATH; $2"; }
kubectl() { on m1 "kubectl --kubeconfig /etc/kubernetes/admin.conf $*"; }
containers() { kubectl "get pods -o 'jsonpath={.items[*].status.containerStatuses[*].containerID}'" | xargs -n 1; }
. "$root/bench/probe/probe.sh"
build_probe
# At their default rate, the two probes overload a machine with two cores.
export PROBE_INTERVAL=500ms
bundle=$(mainstay bundle build -o json 2> /dev/null | jq -r '.[0].directory')

# Creates four empty hosts, of which the cluster file lists m1 and w1.
create_hosts() {
  run mainstay playground down --name $name
  run mainstay playground up --name $name --workers 1 --hosts-only
  grep '^  m[23]: ' "$file" > "$out/masters"
  sed -i '/^  m[23]: /d' "$file"
  m1=$(sed -n 's/^  m1: //p' "$file")
}
# Applies the cluster file, and adds the time to $took.
apply() {
  local start=$SECONDS
  run mainstay apply --yes --playground $name "$@"
  took=$((took + SECONDS - start))
}
tally() { awk '/^requests/ {printf "%d of %d, %.1f s", $3, $2, $4 / 1000}' "$1"; }
# Starts a measurement, and the client that uses m1's address and its current administrator's certificate.
begin_round() {
  sed -i "/^  m1: /r $out/masters" "$file"
  before=$(containers) took=0
  for part in certificate-authority:ca.crt client-certificate:client.crt client-key:client.key; do
    on m1 "sed -n 's/^ *${part%:*}-data: //p' /etc/kubernetes/admin.conf" | base64 -d > "$out/${part#*:}"
  done
  exec 6> >(timeout 1800 "$out/probe" "https://$m1:6443" "$out" none=none none > "$out/old.out" 2> /dev/null)
  old=$!
}
# Joins the masters, and prints the row $1.
grow() {
  begin_probe m1
  apply
  end_probe
  echo >&6
  wait $old
  echo "| $1 | $took s | $(tally "$out/probe.out") | $(tally "$out/old.out") |" \
    "$(kubectl logs client -c client | awk '$0 != "ok" {n++} END {print n + 0, "of", NR}') | $(grep -cvxF "$(containers)" <<< "$before") |"
  cat "$out/probe.err" >&2
}

echo '| Round | Time | API through the local proxy: failed, longest gap | API with the old kubeconfig: failed, longest gap | Failed requests between pods | Restarted pods |'
echo '|---|---|---|---|---|---|'
for round in $(seq "$rounds"); do
  create_hosts
  run "$root/bench/adopt/plain-cluster.sh" "$state" "$bundle" m1 w1
  rm "$file"
  run mainstay adopt "$m1" -f "$file" --name $name --ssh-key "$state/id_ed25519" --accept-new-host-keys
  begin_round
  apply --only adopt
  grow "adoption $round"

  create_hosts
  apply
  image=$(kubectl "-n kube-flannel get daemonsets -o 'jsonpath={..image}'")
  sed "s|@IMAGE@|$image|; s|@DOMAIN@|.$name.internal|" "$root/bench/adopt/workload.yaml" | run kubectl apply -f -
  run kubectl wait --for condition=Ready pod/server pod/client --timeout 5m
  begin_round
  grow "baseline $round"
done
