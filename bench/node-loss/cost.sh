#!/usr/bin/env bash
# Runs on a playground master. Prints the cost of fast failover with 1,000 simulated nodes, which are addresses in a network namespace.
# The figures are those of the local proxy and both services, minus those of a proxy without the probes. $1: seconds for each measurement.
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

processes() {
  local unit
  for unit in mainstay-proxy "${services[@]}"; do grep -ls "/$unit.service\$" /proc/[0-9]*/cgroup || true; done | cut -d/ -f3
}
# Prints the file $1 of each process that still exists.
of_processes() { processes | while read -r pid; do cat "/proc/$pid/$1" 2> /dev/null || true; done; }
# In hundredths of a second, including the children that have exited.
cpu_time() { of_processes stat | awk '{sum += $14 + $15 + $16 + $17} END {print sum}'; }
# Prints the CPU time and the resident kilobytes.
measure() {
  local before
  sleep 5
  before=$(cpu_time)
  sleep "$seconds"
  echo "$(($(cpu_time) - before)) $(of_processes status | awk '/^VmRSS/ {sum += $2} END {print sum}')"
}
row() { echo "$baseline $(measure)" | awk -v name="$1" -v seconds="$seconds" '{printf "| %s | %.1f%% | %d MB |\n", name, ($3 - $1) / seconds, ($4 - $2) / 1000}'; }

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
sed -i 's/silence_timeout=800/silence_timeout=2600/' $script
systemctl restart mainstay-proxy "${services[@]}"
printf '\n| 1,000 nodes | CPU, of one core | Memory |\n|---|---|---|\n'
row 'all running'
[ "$(nft list set inet mainstay-node-failover heard | grep -o '198\.18\.' | wc -l)" = 1000 ] || { echo "The master has not heard all nodes." >&2; exit 1; }
ip -n simulated route add blackhole 198.18.1.0/24 table local
row '250 unreachable'
