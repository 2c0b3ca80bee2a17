#!/usr/bin/env bash
# Measures what applications see when a node fails, with `mainstay drill node-down`.
# Usage: [VARIABLE=VALUE...] bench/node-loss/run.sh [PART...]
# The parts, which all run by default:
#   release-worker, release-master    fencing with the release $RELEASE, which creates the cluster; these parts must come first
#   worker, master                    fast failover; the master leads etcd and the controllers
#   fenced-worker, fenced-master      the same with fencing, which adds the StatefulSet
#   baseline-worker, baseline-master  fast: false
#   return                            how soon a master serves again after a partition of five minutes
#   verdicts                          wrong verdicts under saturated cores, 2% packet loss and an upgrade
#   cost                              CPU and memory on a master with 1,000 simulated nodes
#   scale                             100 pods of a dead node among 1,000 Nodes and 30,000 endpoints, and then "cost"
# The variables:
#   ROUNDS=5        rounds of each part
#   BASELINE_ROUNDS rounds of each baseline part, which take eight minutes each; ROUNDS by default
#   RELEASE=5b40caa3 the commit to compare with
#   INGRESS=yes     empty to leave out the ingress, whose images may have to be built first
#   LIMIT=          the drill's --for; 90s shortens the baseline, which then has no figure for the Deployment
#   MINUTES=30      the shortest duration of the part "verdicts"
#   UPGRADE=1.37.2  the version that it upgrades to; empty for no upgrade
#   PLAYGROUND=     a running IPv4 playground to use and keep; it keeps the upgrade, and the last part's `fast`
#   REPORTS=        where to save the JSON and the chart of each round; target/node-loss by default
set -euo pipefail
name=${PLAYGROUND:-lossbench}
[ $# -gt 0 ] || set -- release-worker release-master fenced-worker fenced-master baseline-worker baseline-master scale return verdicts
for part; do
  [[ $part =~ ^((fenced-|baseline-|release-)?(worker|master)|cost|scale|return|verdicts)$ ]] || { echo "unknown part: $part" >&2; exit 2; }
done
. "$(dirname "$0")/../harness.sh"
reports=${REPORTS:-$root/target/node-loss}
upgrade=${UPGRADE-1.37.2}
bmc='' url='' burners=() lossy=() cordoned=''

kubectl() { over_ssh m1 "kubectl --kubeconfig /etc/kubernetes/admin.conf ${*@Q}"; }
# The checkout whose Mainstay configures the cluster. The drills always come from this one.
applier=$root
apply() { root=$applier run apply --yes --playground "$name"; }
use_release() {
  applier=${XDG_CACHE_HOME:-$HOME/.cache}/mainstay/releases/${RELEASE:-5b40caa3}
  [ ! -d "$applier" ] || return 0
  mkdir -p "$applier.new"
  git -C "$root" archive "${applier##*/}" | tar -x -C "$applier.new"
  mv "$applier.new" "$applier"
}
use_checkout() {
  [ "$applier" != "$root" ] || return 0
  applier=$root
  apply
  await_health
}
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
  until mainstay status --playground "$name" -o json > "$out/status.json" && ! grep -q fencing-limit-reached "$out/status.json"; do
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
  printf '\n| %s | Median | Worst | First to last failure, median | Worst | Rounds |\n|---|---|---|---|---|---|\n' "$1"
  jq -rs 'def figure(key): (if .result == "measured" then "" else "at least " end) + "\(.[key] / 100 | round / 10) s";
    def figures(key): sort_by(.result, .[key]) | "\(.[length / 2 | floor] | figure(key)) | \(last | figure(key))";
    map(.rows) | transpose[] | .[0] as $first |
    # A round in which a worker failed and no API request did counts as 0.
    map(if .note | endswith("runs no API server") then . + {result: "measured", outageMs: 0, spanMs: 0} else . end) | map(select(.outageMs)) |
    "| \($first.name | sub("url"; "ingress")) | " +
    if length == 0 then "\($first.result) | | | | 0 |" else "\(figures("outageMs")) | \(figures("spanMs")) | \(length) |" end' "${results[@]}"
}

# Runs 100 pods on w2, and a peer for each of their ten Services on w1.
start_crowd() {
  local image service
  image=$(over_ssh w2 crictl images -o json | jq -r '.images[].repoTags[]' | grep /pause:)
  for service in crowd-{0..9}; do
    jq -n --arg name "$service" --arg image "$image" --arg domain "$name.internal" '
      {bench: "node-loss", app: $name} as $labels |
      {apiVersion: "v1", kind: "Service", metadata: {$name, $labels}, spec: {selector: $labels, ports: [{port: 80}]}},
      (range(11) | {apiVersion: "v1", kind: "Pod", metadata: {name: "\($name)-\(.)", $labels}, spec: {
        nodeName: "w\(if . == 0 then 1 else 2 end).\($domain)", automountServiceAccountToken: false, terminationGracePeriodSeconds: 1,
        containers: [{name: "pause", $image}]}})'
  done | kubectl apply --server-side -f - > /dev/null
}
# Prints, with the time, how many endpoints on w2 are ready whenever a slice of those Services changes.
follow_crowd() {
  kubectl get --raw '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector=app&watch=true' |
    jq -rn --unbuffered 'foreach inputs.object as $slice ({};
      .[$slice.metadata.name] = ([$slice.endpoints[]? | select(.conditions.ready and (.nodeName | startswith("w2.")))] | length);
      "\(now) \(add)")'
}
await_crowd() {
  local deadline=$((SECONDS + 600))
  until [[ $(tail -n 1 "$out/crowd") = *" $1" ]]; do
    [ $SECONDS -lt $deadline ] || { echo "The Services did not reach $1 endpoints on w2." >&2; exit 1; }
    sleep 1
  done
}
# Kubernetes removes a taint from each new Node, at 20 requests per second.
await_new_nodes() {
  local deadline=$((SECONDS + 300))
  while [ -n "$(kubectl get nodes -l bench -o 'jsonpath={.items[*].spec.taints}')" ]; do
    [ $SECONDS -lt $deadline ] || { echo "Some simulated Nodes are not Ready." >&2; exit 1; }
    sleep 10
  done
}
measure_scale() {
  local start
  start_crowd
  over_ssh m1 'cat > /run/objects.sh' < "$root/bench/node-loss/objects.sh"
  : > "$out/crowd"
  follow_crowd >> "$out/crowd" < /dev/null &
  await_crowd 100
  over_ssh m1 "bash /run/objects.sh create $name.internal && systemd-run -q --unit bench-renew bash /run/objects.sh renew $name.internal"
  await_new_nodes
  for _ in $(seq "${ROUNDS:-5}"); do
    await_crowd 100
    kubectl -n kube-node-lease annotate lease "w2.$name.internal" failover.mainstay.dev/returns- > /dev/null
    # The controllers of Kubernetes are still busy with the previous step.
    sleep 5
    start=$(on w2 'ip link set host0 down && date +%s.%N')
    await_crowd 0
    awk -v start="$start" '$1 > start && $2 == 0 {print $1 - start; exit}' "$out/crowd" >> "$out/scale"
    on w2 "ip link set host0 up && ip route replace default via $(address w2 | cut -d. -f1-3).1"
  done
  await_crowd 100
  printf '\n| 1,000 Nodes and 30,000 endpoints | Median | Worst |\n|---|---|---|\n'
  row scale '100 pods have left their Services'
  kubectl delete pods,services -l bench=node-loss --wait=false > /dev/null
  measure_cost
  over_ssh m1 "systemctl stop bench-renew; pkill -f 'kubectl .*labelSelector=ap[p]'; bash /run/objects.sh delete $name.internal"
}
measure_cost() { over_ssh m1 bash -s 30 < "$root/bench/node-loss/cost.sh"; }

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
[[ $1 != release-* ]] || use_release
if [ -z "${PLAYGROUND:-}" ]; then
  fresh_playground --hosts-only
  subnet=$(address m1)
  subnet=${subnet%.*}
  [ -z "${INGRESS-yes}" ] || echo "addons: {load-balancer: {addresses: [$subnet.240-$subnet.249]}, ingress: {}}" >> "$file"
  configure '{fast: true}'
fi
# All hosts share the cores, and flannel's check of its rules every 5 seconds is a seventh of their idle load.
kubectl -n kube-flannel set env daemonset --all FLANNELD_IPTABLES_RESYNC=600 > /dev/null
# The Nodes of objects.sh have no kubelet to run its pods.
kubectl -n kube-flannel patch "$(kubectl -n kube-flannel get daemonset -o name)" \
  -p '{"spec": {"template": {"spec": {"nodeSelector": {"kubernetes.io/os": "linux"}}}}}' > /dev/null
kubectl -n kube-flannel rollout status daemonset --timeout 5m > /dev/null
await_health
publish_ingress
for part; do
  [[ $part = release-* ]] || use_checkout
  case $part in
    fenced-* | release-*) enable_fencing; drill_rounds "$part" --fence ;;
    baseline-*) configure '{fast: false}'; ROUNDS=${BASELINE_ROUNDS:-${ROUNDS:-}} drill_rounds "$part" ;;
    cost | scale) configure '{fast: true}'; "measure_$part" ;;
    return) configure '{fast: true}'; measure_return ;;
    verdicts) configure '{fast: true}'; count_wrong_verdicts ;;
    *) configure '{fast: true}'; drill_rounds "$part" ;;
  esac
done
