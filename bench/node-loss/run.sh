#!/usr/bin/env bash
# Measures what applications see when a node fails, with `mainstay drill node-down`.
# Usage: [VARIABLE=VALUE...] bench/node-loss/run.sh [PART...]
# The parts, which all run by default:
#   worker, master                    fast failover; the master leads etcd and the controllers
#   fenced-worker, fenced-master      the same with fencing, which adds the StatefulSet
#   baseline-worker, baseline-master  fast: false
#   return                            how soon a master serves again after a partition of five minutes
#   verdicts                          wrong verdicts under saturated cores, 2% packet loss and an upgrade
#   cost                              CPU and memory on a master with 1,000 simulated nodes
# The variables:
#   ROUNDS=5        rounds of each part
#   BASELINE_ROUNDS rounds of each baseline part, which take eight minutes each; ROUNDS by default
#   LIMIT=          the drill's --for; 90s shortens the baseline, which then has no figure for the Deployment
#   MINUTES=30      the shortest duration of the part "verdicts"
#   UPGRADE=1.37.2  the version that it upgrades to; empty for no upgrade
#   PLAYGROUND=     a running IPv4 playground to use and keep; it keeps the upgrade, and the last part's `fast`
#   REPORTS=        where to save the JSON and the chart of each round; target/node-loss by default
set -euo pipefail
name=${PLAYGROUND:-lossbench}
[ $# -gt 0 ] || set -- worker master fenced-worker fenced-master baseline-worker baseline-master cost return verdicts
for part; do
  [[ $part =~ ^((fenced-|baseline-)?(worker|master)|cost|return|verdicts)$ ]] || { echo "unknown part: $part" >&2; exit 2; }
done
. "$(dirname "$0")/../harness.sh"
reports=${REPORTS:-$root/target/node-loss}
upgrade=${UPGRADE-1.37.2}
bmc='' url='' burners=() lossy=() cordoned=''

kubectl() { over_ssh m1 "kubectl --kubeconfig /etc/kubernetes/admin.conf ${*@Q}"; }
apply() { run apply --yes --playground "$name"; }
configure() {
  ! grep -qxF "failover: $1" "$file" || return 0
  sed -i '/^failover:/,/^[^ ]/{/^failover:/d; /^ /d}' "$file"
  echo "failover: $1" >> "$file"
  apply
}
end_stress() {
  local host
  [ ${#burners[@]} = 0 ] || kill "${burners[@]}"
  for host in "${lossy[@]}"; do over_ssh "$host" nft delete table inet bench-loss; done
  burners=() lossy=()
}
finish() {
  set +e
  end_stress
  [ -z "$bmc" ] || kill "$bmc"
  [ -n "${PLAYGROUND:-}" ] || { clean_up; return; }
  [ -z "$cordoned" ] || kubectl uncordon -l "$cordoned" > /dev/null
  [ -z "$url" ] || kubectl -n kube-system delete service,ingress node-loss > /dev/null
  ! grep -q node-loss/fence.sh "$file" || (configure '{fast: true}')
  rm -rf "$out"
}
trap finish EXIT

await_health() {
  local deadline=$((SECONDS + 420))
  until mainstay status --playground "$name" -o json > "$out/status.json"; do
    [ $SECONDS -lt $deadline ] || { jq .problems "$out/status.json" >&2; exit 1; }
    sleep 3
  done
}
hosts() { jq -r '.nodes[].name' "$out/status.json"; }

# The ingress forwards to the health endpoint of CoreDNS, which has a replica on each target.
publish_ingress() {
  balancer=$(kubectl -n traefik get service traefik --ignore-not-found -o 'jsonpath={.status.loadBalancer.ingress[0].ip}')
  [ -n "$balancer" ] || { echo "The ingress has no LoadBalancer address, so it is not measured." >&2; return; }
  url=http://$balancer/health
  kubectl -n kube-system apply -f - > /dev/null << EOF
apiVersion: v1
kind: Service
metadata: {name: node-loss}
spec: {selector: {k8s-app: kube-dns}, ports: [{port: 8080}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: node-loss}
spec: {rules: [{http: {paths: [{path: /health, pathType: Exact, backend: {service: {name: node-loss, port: {number: 8080}}}}]}}]}
EOF
}
enable_fencing() {
  local bridge port=6230
  bridge=$(ip -o route get "$(address m1)" | sed 's/.* src \([^ ]*\).*/\1/')
  if [ -z "$bmc" ]; then
    find_tool socat socat "to stand in for a BMC"
    password=p$SRANDOM$SRANDOM$SRANDOM
    BMC_PASSWORD=$password "$root/bench/node-loss/bmc.sh" "$name" "$bridge" $port &
    bmc=$!
  fi
  configure "{fast: true, fence: {script: '$root/bench/node-loss/fence.sh', env: {BMC_ADDRESS: '$bridge', BMC_PORT: '$port', BMC_PASSWORD: $password}}}"
}

# Sets $target to the worker that announces the address of the ingress.
choose_worker() {
  local host mac
  target=w1
  [ -n "$url" ] || return 0
  ip neigh flush to "$balancer"
  curl -s --noproxy '*' --max-time 3 --retry 10 --retry-all-errors -o /dev/null "$url"
  mac=$(ip -j neigh show to "$balancer" | jq -r '.[0].lladdr')
  for host in $(hosts | grep ^w); do
    [[ $(over_ssh "$host" ip -o link) != *"$mac"* ]] || { target=$host; return; }
  done
  echo "No worker announces $balancer, so this round does not move the address." >&2
}
# Sets $target to the master that leads the controllers, and makes it the leader of etcd.
choose_master() {
  local pki=/etc/kubernetes/pki/etcd etcdctl member leader
  etcdctl="etcdctl --endpoints https://127.0.0.1:2379 --cacert $pki/ca.crt --cert $pki/server.crt --key $pki/server.key"
  target=$(kubectl -n kube-system get lease kube-controller-manager -o 'jsonpath={.spec.holderIdentity}')
  target=${target%%[._]*}
  leader=$(jq -r .etcd.leader "$out/status.json")
  [ "$leader" != "$target" ] || return 0
  member=$(over_ssh "$target" "$etcdctl endpoint status" | awk -F ', ' '{print $2}')
  over_ssh "$leader" "$etcdctl move-leader $member" > /dev/null
}
# Each round evicts CoreDNS from its target.
move_dns_to_target() {
  local pods
  pods=$(kubectl -n kube-system get pods -l k8s-app=kube-dns -o json | jq -r '.items[] | select(.metadata.deletionTimestamp | not) | "\(.metadata.name) \(.spec.nodeName)"')
  [[ $pods != *" $target."* ]] || return 0
  cordoned="kubernetes.io/hostname!=$target.$name.internal"
  kubectl cordon -l "$cordoned" > /dev/null
  kubectl -n kube-system delete pod "${pods%% *}" > /dev/null
  kubectl -n kube-system rollout status deployment/coredns --timeout 2m > /dev/null
  kubectl uncordon -l "$cordoned" > /dev/null
  cordoned=
}

# Runs the rounds of part $1, and prints its table. $2: optionally, --fence.
drill_rounds() {
  local round charts results=()
  for round in $(seq "${ROUNDS:-5}"); do
    [ -z "$url" ] || kubectl -n traefik rollout status deployment --timeout 5m > /dev/null
    "choose_${1##*-}"
    move_dns_to_target
    results+=("$reports/$1-$round.json")
    mainstay drill node-down "$target" --playground "$name" --yes -o json ${url:+--url "$url"} ${LIMIT:+--for "$LIMIT"} "${@:2}" > "${results[-1]}" ||
      { cat "${results[-1]}" >&2; exit 1; }
    charts=("$state/.mainstay/$name"/drills/*-node-down.svg)
    cp "${charts[-1]}" "$reports/$1-$round.svg"
    [ "$(jq .fencedAfterMs "${results[-1]}")" = null ] || run playground start --name "$name" "$target"
    await_health
  done
  printf '\n| %s | Median | Worst | Rounds |\n|---|---|---|---|\n' "$1"
  jq -rs 'def figure: (if .result == "measured" then "" else "at least " end) + "\(.outageMs / 100 | round / 10) s";
    map(.rows) | transpose[] | .[0] as $first |
    # A round in which a worker failed and no API request did counts as 0.
    map(if .note | endswith("runs no API server") then .result = "measured" | .outageMs = 0 else . end) | map(select(.outageMs)) | sort_by(.result, .outageMs) |
    "| \($first.name | sub("url"; "ingress")) | " +
    if length == 0 then "\($first.result) | | 0 |" else "\(.[length / 2 | floor] | figure) | \(last | figure) | \(length) |" end' "${results[@]}"
}

measure_return() {
  local start
  run playground cut --name "$name" m3
  sleep 300
  start=$SECONDS
  run playground heal --name "$name" m3
  over_ssh w1 "timeout 400 bash -c 'until echo show stat | socat - /run/mainstay-proxy/admin.sock | grep -q ^masters,m3,.*,UP,; do sleep 0.5; done'"
  printf '\nA worker forwards to a master %d s after a partition of five minutes has ended.\n' $((SECONDS - start))
  await_health
}

verdict_events() {
  kubectl -n default get events --field-selector reason=NodeDeclaredDead -o json | jq -r '.items[] | "\(.metadata.name) \(.count // 1) \(.message)"'
}
count_wrong_verdicts() {
  local host start upgraded='no upgrade'
  ! grep -qx "kubernetes: $upgrade" "$file" || upgrade=
  [ -z "$upgrade" ] || run bundle build --kubernetes "$upgrade"
  verdict_events | sort -u > "$out/earlier"
  for host in $(hosts); do
    lossy+=("$host")
    over_ssh "$host" nft -f - << EOF
table inet bench-loss {
  chain loss {
    type filter hook prerouting priority -1000;
    iifname "host0" numgen random mod 100 < 2 drop
  }
}
EOF
  done
  for _ in $(seq "$(nproc)"); do
    sha256sum /dev/zero &
    burners+=($!)
  done
  start=$SECONDS
  if [ -n "$upgrade" ]; then
    sed -i "s/^kubernetes: .*/kubernetes: $upgrade/" "$file"
    if (apply); then upgraded="an upgrade to $upgrade"; else upgraded="a FAILED upgrade to $upgrade"; fi
  fi
  while [ $((SECONDS - start)) -lt $((${MINUTES:-30} * 60)) ]; do
    # Events expire after an hour. A later query makes up for one that fails.
    verdict_events >> "$out/events" || true
    sleep 20
  done
  end_stress
  verdict_events >> "$out/events"
  sort -u "$out/events" | comm -13 "$out/earlier" - | tee "$reports/wrong-verdicts.txt" >&2
  echo
  echo "Wrong verdicts in $(((SECONDS - start) / 60)) minutes of saturated cores, 2% packet loss and $upgraded: $(wc -l < "$reports/wrong-verdicts.txt")"
  await_health
}

mkdir -p "$reports"
if [ -z "${PLAYGROUND:-}" ]; then
  fresh_playground --hosts-only
  subnet=$(address m1)
  subnet=${subnet%.*}
  echo "addons: {load-balancer: {addresses: [$subnet.240-$subnet.249]}, ingress: {}}" >> "$file"
  configure '{fast: true}'
fi
# All hosts share the cores, and flannel's check of its rules every 5 seconds is a seventh of their idle load.
kubectl -n kube-flannel set env daemonset --all FLANNELD_IPTABLES_RESYNC=600 > /dev/null
kubectl -n kube-flannel rollout status daemonset --timeout 5m > /dev/null
await_health
publish_ingress
for part; do
  case $part in
    fenced-*) enable_fencing; drill_rounds "$part" --fence ;;
    baseline-*) configure '{fast: false}'; ROUNDS=${BASELINE_ROUNDS:-${ROUNDS:-}} drill_rounds "$part" ;;
    cost) configure '{fast: true}'; over_ssh m1 bash -s 30 < "$root/bench/node-loss/cost.sh" ;;
    return) configure '{fast: true}'; measure_return ;;
    verdicts) configure '{fast: true}'; count_wrong_verdicts ;;
    *) configure '{fast: true}'; drill_rounds "$part" ;;
  esac
done
