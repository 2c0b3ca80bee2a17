# Prints the MAC address of the machine that has the address $1, if one responds to ARP or neighbor discovery, and "free" otherwise.
# Unlike ping, this also finds a machine whose firewall drops everything. Changes only the kernel's neighbor cache.
# The kernel would trust a stale entry for five more seconds.
ip neigh flush to "$1" > /dev/null 2>&1 || true
# The kernel resolves the address before it sends this datagram to the discard port.
{ echo > "/dev/udp/$1/9"; } 2> /dev/null || true
for _ in {1..12}; do
  sleep 0.1
  neighbors=$(ip neigh show to "$1")
  echo "$neighbors" | sed -n 's/.* lladdr \([^ ]*\) .*\(REACHABLE\|DELAY\).*/\1/p' | grep -m 1 . && exit 0
done
echo free
