#!/usr/bin/env bash
# Upgrades three masters and two workers from the default version to 1.37.2, with `mainstay apply` and with kubeadm alone, each on a fresh cluster.
# RESULTS.md describes the method.
# Usage: bench/upgrade/run.sh [ROUNDS [ROUNDS_WITH_KUBEADM]]
set -euo pipefail
name=upgradebench
. "$(dirname "$0")/../harness.sh"
rounds=${1:-3}
with_kubeadm=${2:-$rounds}
workers=(w1 w2) # Mainstay drains a worker only if its pods have somewhere to go
new=1.37.2
. "$root/bench/probe/probe.sh"
build_probe
(cd "$root/bench/upgrade/web" && CGO_ENABLED=0 go build -o "$out/web" .)
kubectl() { on m1 "kubectl --kubeconfig /etc/kubernetes/admin.conf $*"; }
bundle=$(mainstay bundle build --kubernetes $new -o json 2> /dev/null | jq -r '.[0].directory')
binary() { jq -r --arg name "$1" '.artifacts[] | select(.name == $name and (.kind | ascii_downcase) == "binary") | .file' "$bundle/manifest.json"; }
make() {
  fresh_playground --workers ${#workers[@]}
  sed -i "s/^kubernetes: .*/kubernetes: $new/" "$file"
  delivery=$SECONDS
  mainstay apply --yes --only hosts/deliver --playground $name > "$out/deliver.log" 2>&1 || { cat "$out/deliver.log"; exit 1; }
  delivery=$((SECONDS - delivery))
  for host in m1 m2 m3 "${workers[@]}"; do
    on $host 'mkdir -p /run/bench/new; cat > /run/bench/web; chmod 755 /run/bench/web' < "$out/web"
    for tool in kubeadm kubelet kubectl; do on $host "cat > /run/bench/new/$tool" < "$bundle/$(binary $tool)"; done
  done
  image=$(kubectl "-n kube-system get deployment coredns -o 'jsonpath={.spec.template.spec.containers[0].image}'")
  sed "s|IMAGE|$image|" "$root/bench/upgrade/web.yaml" | on m1 'kubectl --kubeconfig /etc/kubernetes/admin.conf apply -f -' > /dev/null
  kubectl 'rollout status deployment/web --timeout 60s && kubectl --kubeconfig /etc/kubernetes/admin.conf rollout status daemonset/ask --timeout 60s' > /dev/null
}
begin() {
  begin_probe m2
  asked=$(pods)
}
# what all clients of the web servers have sent, and what failed
pods() { kubectl 'logs -l app=ask --tail 1 --max-log-requests 9' | awk '{sent += $1; failed += $2} END {print sent, failed}'; }
# the seconds after the beginning in which a client's requests failed, and why, on standard error
failures() {
  kubectl 'logs -l app=ask --tail -1 --timestamps --prefix --max-log-requests 9' |
    while read -r pod at _ failed why; do
      if [ "$failed" -gt "${before[$pod]:-0}" ]; then echo "$pod: $((failed - ${before[$pod]:-0})) failed at $(echo "$(date -d "$at" +%s.%N) - $began" | bc) s: $why" >&2; fi
      before[$pod]=$failed
    done
}
probe_row() {
  took=$(seconds_since "$began")
  local now
  now=$(pods)
  local -A before=()
  failures
  end_probe
  head -n 20 "$out/probe.err" >&2
  printf '| %s | %.1f | %s | %s | %s | %s |\n' "$1" "$took" \
    "$(awk '/^requests/ {print $3 " of " $2}' "$out/probe.out")" "$(awk '/^watch/ {printf "%.1f", $2 / 1000}' "$out/probe.out")" \
    "$(awk '{print $4 - $2 " of " $3 - $1}' <<< "$asked $now")" "$(cut -d' ' -f1 /proc/loadavg)"
}
echo "| by | s | API requests failed | longest gap in the watch, s | requests between pods failed | load |"
echo "|---|---|---|---|---|---|"
for round in $(seq "$rounds"); do
  make
  begin
  began=$(date +%s.%N)
  mainstay apply --yes --playground $name -o json > "$out/apply.json" 2> "$out/apply.err" || { cat "$out/apply.err"; exit 1; }
  probe_row "\`mainstay apply\`"
  { echo "round $round: delivery before it $delivery s"; jq -r '.phases[].steps[] | [(.seconds | tostring), .id] | join("  ")' "$out/apply.json"; } >> "$out/steps"
  [ "$round" -le "$with_kubeadm" ] || continue
  make
  begin
  began=$(date +%s.%N)
  bash "$root/bench/upgrade/by-hand.sh" v$new $name m1 m2 m3 -- "${workers[@]}" 2> "$out/by-hand.log" || { cat "$out/by-hand.log"; exit 1; }
  probe_row "kubeadm alone"
done
echo "Mainstay's steps (seconds):"
cat "$out/steps"
