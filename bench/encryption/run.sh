#!/usr/bin/env bash
# Measures the traffic between pods on two nodes with and without encryption, and a WireGuard tunnel that is set up by hand.
# Usage: bench/encryption/run.sh [ROUNDS]
set -euo pipefail
name=crypto rounds=${1:-5}
. "$(dirname "$0")/../harness.sh"
find_tool iperf3 iperf3 "to measure the throughput"
find_tool ping iputils-ping "to measure the latency"
trap 'kill $(jobs -p) 2> /dev/null || true; clean_up' EXIT
programs=/usr/local/lib/mainstay/wireguard/bin

kubectl() { over_ssh m1 "kubectl --kubeconfig /etc/kubernetes/admin.conf $*"; }
# The programs of this machine run in the network namespaces of the pods and of the hosts.
declare -A pod host
start_pod() {
  local image seconds=$((RANDOM + 100000))
  image=$(kubectl "-n kube-flannel get daemonset kube-flannel-ds -o 'jsonpath={..image}'")
  kubectl "run $1 --image $image --overrides '{\"spec\": {\"nodeName\": \"$1.$name.internal\"}}' --command -- /bin/busybox sleep $seconds" > /dev/null
  kubectl "wait --for condition=Ready pod/$1 --timeout 2m" > /dev/null
  pod[$1]=$(pgrep -fx "/bin/busybox sleep $seconds")
  host[$1]=$(ps -o ppid= -p "${pod[$1]}" | tr -d ' ')
}
# As wg-quick would do it. $1: the host. $2: its number. $3: the other host.
tunnel_by_hand() {
  over_ssh "$1" "ip link add wg0 type wireguard 2> /dev/null || systemd-run -q $programs/wireguard-go --foreground wg0
    until $programs/wg show wg0 > /dev/null 2>&1; do sleep 0.1; done
    $programs/wg set wg0 listen-port 51820 private-key /root/key peer $(over_ssh "$3" "$programs/wg pubkey < /root/key") \
      endpoint $(address "$3"):51820 allowed-ips 172.31.0.$((3 - $2))
    ip address add 172.31.0.$2/24 dev wg0; ip link set wg0 mtu 1420 up"
}
# Adds to the series throughput.$1 and latency.$1. $2: the client's process. $3: the server's address.
send() {
  nsenter -t "$2" -n iperf3 -c "$3" -O 1 -t 4 -J | jq '.end.sum_received.bits_per_second / 1e6' >> "$out/throughput.$1"
  nsenter -t "$2" -n ping -q -c 200 -i 0.005 "$3" | awk -F/ '/^rtt/ {print $5 * 1000}' >> "$out/latency.$1"
}
measure_path() {
  if [ "$1" = baseline ]; then send baseline "${host[m1]}" 172.31.0.2; else send "$1" "${pod[m1]}" "$target"; fi
}
# Prints the sum of the awk expression $2 over the file $1 of the processes of the worker's tunnel.
of_service() {
  local file
  for file in $(grep -ls "/mainstay-$name-w1.*/mainstay-wireguard[.]service\$" /proc/[0-9]*/cgroup); do cat "${file%/*}/$1" 2> /dev/null || true; done |
    awk "{sum += $2} END {print sum + 0}"
}
idle() {
  local before ticks='$14 + $15 + $16 + $17'
  before=$(of_service stat "$ticks")
  sleep 20
  echo "($(of_service stat "$ticks") - $before) / 20" | bc -l >> "$out/cpu.$1"
  of_service smaps_rollup '($1 == "Pss:") * $2 / 1024' >> "$out/memory.$1"
}
cell() { [ -f "$out/$1" ] && median_and_worst "$2" < "$out/$1" || true; }
# The worst throughput is the lowest.
lowest() { sed 's/^/-/' | median_and_worst "$1" | tr -d -- -; }

fresh_playground --masters 1 --workers 1
for node in m1 w1; do
  start_pod $node
  over_ssh $node "umask 077; $programs/wg genkey > /root/key"
done
target=$(kubectl "get pod w1 -o 'jsonpath={.status.podIP}'")
for _ in 1 2 3; do idle current; done
tunnel_by_hand m1 1 w1
tunnel_by_hand w1 2 m1
nsenter -t "${pod[w1]}" -n iperf3 -s > /dev/null &
nsenter -t "${host[w1]}" -n iperf3 -s > /dev/null &
over_ssh w1 'until ss -Hltn | grep -q :5201; do sleep 0.1; done'
alternate "$rounds" measure_path
echo 'network: {encrypt: false}' >> "$file"
run apply --yes --playground $name
for _ in $(seq "$rounds"); do measure_path plain; done

echo "| | Pods, encrypted | Pods, \`encrypt: false\` | Tunnel by hand |"
echo "| throughput, Mbit/s | $(lowest 0 < "$out/throughput.current") | $(lowest 0 < "$out/throughput.plain") | $(lowest 0 < "$out/throughput.baseline") |"
echo "| round trip, µs | $(cell latency.current 0) | $(cell latency.plain 0) | $(cell latency.baseline 0) |"
echo "| idle CPU per node, % of a core | $(cell cpu.current 2) | no service | |"
echo "| memory per node, MB | $(cell memory.current 0) | no service | |"
echo "pods against the tunnel by hand: $(paste "$out"/throughput.{current,baseline} | awk '{print $1 / $2}' | lowest 2)"
