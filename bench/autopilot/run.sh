#!/usr/bin/env bash
# Measures autopilot on three masters and two workers. RESULTS.md describes the method.
# Usage: bench/autopilot/run.sh [ROUNDS [simulation|addresses|replacement|maintenance]...]
set -euo pipefail
name=autobench
. "$(dirname "$0")/../harness.sh"
. "$root/bench/probe/probe.sh"
rounds=${1:-3}
parts=("${@:2}")
[ ${#parts[@]} -gt 0 ] || parts=(simulation addresses replacement maintenance)
after=60
ssh_options=(-o ConnectTimeout=2)
etcdctl='etcdctl --cacert /etc/kubernetes/pki/etcd/ca.crt --cert /etc/kubernetes/pki/etcd/server.crt --key /etc/kubernetes/pki/etcd/server.key'
trap 'jobs -p | xargs -r kill; clean_up' EXIT

nodes() { sed -n 's/^  \([msw][0-9]*\): .*/\1/p' "$file"; }
kubectl() { over_ssh m1 "kubectl --kubeconfig /etc/kubernetes/admin.conf $*"; }
set_key() { sed -i "/^$1:/d" "$file" && echo "$1: $2" >> "$file"; }
apply() { run apply --yes --playground $name; }
await() {
  local limit=$((SECONDS + 300))
  until "$@" > /dev/null 2>&1; do
    [ $SECONDS -lt $limit ] || { echo "timeout: $*"; cat "$out/autopilot.log"; exit 1; } >&2
    sleep 1
  done
}
# It gets its own copy of the cluster file, because the playground needs the new addresses to boot its hosts.
start_autopilot() {
  cp "$file" "$state/watched.yaml"
  "$root/mainstay" autopilot -f "$state/watched.yaml" > "$out/autopilot.log" 2>&1 &
  autopilot=$!
  await grep -q 'is enabled' "$out/autopilot.log"
}
finish_autopilot() {
  await grep -q 'has finished this action' "$out/autopilot.log"
  kill $autopilot
  wait $autopilot
  cat "$out/autopilot.log" >&2
  await mainstay autopilot --once --playground $name
  run autopilot update-file --playground $name
}

simulation() {
  . "$root/dev/jdk.sh"
  find_jdk && here=$root find_maven
  "$MVN" -q -f "$root" -pl features/autopilot -am -Dtest=SimulationTest -Dsurefire.failIfNoSpecifiedTests=false -Dsequences=10000 test
}

certificates() { for host in $(nodes); do over_ssh "$host" 'find /etc/kubernetes/pki -type f | sort | xargs sha256sum'; done; }
power() { for host in $(nodes); do run playground "$1" --name $name "$host"; done; }
api_is_ready() { curl -fsk --noproxy '*' --max-time 2 "https://$1:6443/readyz"; }
# Boots all hosts, and adds the time until m1 is ready at the address $2 to the series $1.
boot() {
  local start=$EPOCHREALTIME
  run playground up --hosts-only --name $name
  await api_is_ready "$2"
  seconds_since "$start" >> "$out/$1"
}
addresses() {
  local before round moves
  before=$(certificates)
  power stop
  boot unmoved "$(address m1)"
  for round in $(seq "$rounds"); do
    await mainstay status --playground $name
    start_autopilot
    power stop
    mapfile -t moves < <(nodes | awk -v network="$network" -v first=$((100 + round % 10 * 10)) '{print $1 "=" network "." first + NR}')
    run playground move --edit --name $name "${moves[@]}"
    boot moved "${moves[0]#*=}"
    finish_autopilot
    [ "$(certificates)" = "$before" ] || { echo "a certificate has changed" >&2; exit 1; }
  done
  row moved "Power-on with new addresses, until the API is ready"
  row unmoved "Baseline: the same with unchanged addresses"
}

has_three_members() { over_ssh m1 "$etcdctl member list | grep -q ' $1[.].*false$' && $etcdctl endpoint health --cluster"; }
add_machine() { mainstay playground add --name $name --master "$1" 2> /dev/null | grep -o "$1: .*"; }
replacement() {
  local round dead=m3 start line
  over_ssh m1 "systemd-run -q --unit writer bash -c 'while sleep 0.5; do key=/bench/\$(date +%s%N); $etcdctl put \$key x && echo \$key >> /run/acknowledged; done'"
  for round in $(seq "$rounds"); do
    set_key spares "{$(add_machine "s$round")}"
    apply
    start_autopilot
    run playground stop --name $name $dead
    start=$(echo "$EPOCHREALTIME + $after" | bc)
    await grep -q "masters/join/s$round " "$out/autopilot.log"
    await has_three_members "s$round"
    seconds_since "$start" >> "$out/replaced"
    finish_autopilot
    dead=s$round
  done
  line=$(add_machine m4)
  run playground stop --name $name $dead
  sed -i "s/^  $dead: .*/  $line/" "$file"
  measure by-hand apply --yes --remove $dead
  row replaced "End of the waiting time, until etcd has three healthy members"
  row by-hand "Baseline: \`apply\` with an empty machine"
  over_ssh m1 "systemctl stop writer; $etcdctl get --prefix --keys-only /bench/ > /run/stored
    echo \$(grep -cvxFf /run/stored /run/acknowledged) of \$(wc -l < /run/acknowledged) acknowledged writes were lost."
}

boot_ids() { for host in $(nodes); do over_ssh "$host" 'systemctl show -p InvocationID containerd'; done; }
app_requests() { for host in w1 w2; do over_ssh $host 'find /var/tmp/bench -name "ask-*" | xargs -r tail -qn 1'; done | awk '{sent += $1; failed += $2} END {print sent, failed}'; }
maintenance() {
  local host image part before booted
  build_probe
  favor_masters
  (cd "$root/bench/upgrade/web" && CGO_ENABLED=0 go build -o "$out/web" .)
  for host in w1 w2; do over_ssh $host 'mkdir -p /var/tmp/bench; cat > /var/tmp/bench/web; chmod +x /var/tmp/bench/web' < "$out/web"; done
  for host in $(nodes); do over_ssh "$host" 'bash -s offer 1 reboot' < "$root/e2e/package-repository.sh"; done
  image=$(kubectl "-n kube-flannel get daemonsets -o 'jsonpath={.items[0].spec.template.spec.containers[0].image}'")
  sed "s|IMAGE|$image|" "$root/bench/autopilot/web.yaml" | kubectl apply -f - > /dev/null
  kubectl wait --for condition=Available deployments --all --timeout 2m > /dev/null
  set_key autopilot "{maintenance: {osUpdates: true, window: '$(date -u +%R)-$(date -ud '2 hours' +%R) UTC'}}"
  apply
  for part in certificate-authority:ca.crt client-certificate:client.crt client-key:client.key; do
    over_ssh m1 "sed -n 's/^ *${part%:*}-data: //p' /etc/kubernetes/admin.conf" | base64 -d > "$out/${part#*:}"
  done
  "$root/mainstay" connect --ssh --playground $name > "$out/connect" 2>&1 &
  await grep -q KUBECONFIG "$out/connect"
  exec 5> >(PROBE_INTERVAL=1s PROBE_TIMEOUT=30s "$out/probe" "$(grep -om 1 'https://127[0-9.:]*[0-9]' "$out/connect")" "$out" none=none none > "$out/probe.out")
  probe=$!
  await grep -q answers "$out/probe.out"
  before=$(app_requests) booted=$(boot_ids)
  measure maintained autopilot --once
  cat "$out/log" "$out/connect" >&2
  end_probe
  row maintained "Maintenance that reboots $(boot_ids | grep -cvxF "$booted") nodes"
  awk '/^requests/ {print $3 " of " $2 " requests to the API failed."} /^slow/ {print $2 " took over 3 s."}' "$out/probe.out"
  awk '{print $4 - $2 " of " $3 - $1 " requests to the application failed."}' <<< "$before $(app_requests)"
}

# Real masters have their own processors. With equal shares of two cores, etcd waits seconds for one.
favor_masters() {
  local group
  for group in /sys/fs/cgroup/{,cpu/}"mainstay-$name"-[ms]*; do
    if [ -e "$group/cpu.weight" ]; then echo 300 > "$group/cpu.weight"; elif [ -e "$group/cpu.shares" ]; then echo 3072 > "$group/cpu.shares"; fi
  done
}
# All hosts inherit this, which halves the context switches of an idle cluster.
echo 1000000 > /proc/self/timerslack_ns

for part in "${parts[@]}"; do
  if [ "$part" != simulation ] && [ -z "${network:-}" ]; then
    fresh_playground --hosts-only
    network=$(address m1 | cut -d. -f1-3)
    set_key autopilot "{addresses: {search: [$network.0/24]}, replace: {after: ${after}s, perDay: 100}}"
    [[ ${parts[*]} != *maintenance* ]] ||
      set_key staticPods "{etcd: {resources: {requests: {cpu: 500m}}}, kube-apiserver: {resources: {requests: {cpu: 500m}}}}"
    apply
  fi
  "$part"
done
