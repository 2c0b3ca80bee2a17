#!/usr/bin/env bash
# Runs on a playground master. Prints the cost of fast failover with 1,000 simulated nodes, which are addresses in a network namespace.
# It measures the node controller, and also the local proxy with both services, minus a proxy without the probes.
# $1: seconds for each measurement.
set -euo pipefail
PATH=$PATH:/usr/local/lib/mainstay/tools/bin
seconds=$1 config=/etc/mainstay/haproxy.cfg script=/etc/mainstay/node-failover.sh
services=(mainstay-api-failover mainstay-node-failover)
saved=$(mktemp -d)
cp $config $script "$saved"
finish() {
  cp "$saved"/* /etc/mainstay
  systemctl restart mainstay-proxy mainstay-repair "${services[@]}"
  kill "$listener"
  ip link delete simulated
  ip netns delete simulated
  rm -r "$saved"
}
trap finish EXIT

units=(mainstay-proxy "${services[@]}")
# Prints the file $1 of each process of the units that follow.
of_processes() {
  local unit pid
  for unit in "${@:2}"; do
    for pid in $(grep -ls "/$unit.service\$" /proc/[0-9]*/cgroup | cut -d/ -f3); do cat "/proc/$pid/$1" 2> /dev/null || true; done
  done
}
# In hundredths of a second, including the children that have exited.
cpu_time() { of_processes stat "$@" | awk '{sum += $14 + $15 + $16 + $17} END {print sum + 0}'; }
kilobytes() { of_processes status "$@" | awk '/^VmRSS/ {sum += $2} END {print sum + 0}'; }
# Prints the CPU time and the resident kilobytes of all units, and then those of the node controller.
measure() {
  local all controller
  sleep 20
  all=$(cpu_time "${units[@]}") controller=$(cpu_time mainstay-node-failover)
  sleep "$seconds"
  echo "$(($(cpu_time "${units[@]}") - all)) $(kilobytes "${units[@]}")" \
    "$(($(cpu_time mainstay-node-failover) - controller)) $(kilobytes mainstay-node-failover)"
}
row() {
  echo "$baseline $(measure)" | awk -v name="$1" -v seconds="$seconds" '
    {printf "| %s | %.1f%% | %d MB | %.1f%% | %d MB |\n", name, $7 / seconds, $8 / 1000, ($5 - $1) / seconds, ($6 - $2) / 1000}'
}

ip netns add simulated
ip link add simulated type veth peer name nodes netns simulated
ip address add 198.18.255.1/30 dev simulated
ip link set simulated up
ip -n simulated -batch - <<< $'address add 198.18.255.2/30 dev nodes\nlink set nodes up\nlink set lo up\nroute add local 198.18.0.0/22 dev lo'
ip route add 198.18.0.0/22 via 198.18.255.2
nsenter --net=/run/netns/simulated socat TCP-LISTEN:10250,backlog=4096,fork OPEN:/dev/null > /dev/null 2>&1 &
listener=$!

systemctl stop mainstay-repair "${services[@]}"
sed -i '/^# BEGIN failover/,/^# END failover/d' $config
systemctl restart mainstay-proxy
baseline=$(measure)

# The interval and the timeout are those that Mainstay renders for 1,000 nodes.
sed '/^backend nodes/,$s/inter 200ms/inter 2000ms/' "$saved/haproxy.cfg" > $config
for node in {0..999}; do echo "    server s$node 198.18.$((node / 250)).$((node % 250 + 1)):10250"; done >> $config
sed -i 's/"deadAfterMillis":800/"deadAfterMillis":2600/' $script
systemctl restart mainstay-proxy "${services[@]}"
printf '\n| 1,000 nodes | Controller, CPU of one core | Memory | With the proxy, CPU | Memory |\n|---|---|---|---|---|\n'
row 'all running'
[ "$(nft list set inet mainstay-node-failover heard | grep -o '198\.18\.' | wc -l)" = 1000 ] || { echo "The master has not heard all nodes." >&2; exit 1; }
ip -n simulated route add blackhole 198.18.1.0/24 table local
row '250 unreachable'
