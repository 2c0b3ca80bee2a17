# Prints what matters to WireGuard on this host, as "KEY DETAIL" lines. Changes nothing. $@: the networks of pods.
# Needs: modules network/wireguard/state
set +e
exec 2> /dev/null
if [ -n "$(missing_modules wireguard:WIREGUARD)" ]; then
  echo "no-module -"
  [ -c /dev/net/tun ] || echo "no-tun -"
fi
[ -e /sys/class/net/$wireguard ] || ! grep -q "^ *[0-9]*: [0-9A-F]*:$(printf %04X $wireguard_port) " /proc/net/udp{,6} || echo "port-in-use -"
ip -o -d link show type vxlan | awk '/ dstport 8472 / {sub(/[:@].*/, "", $2); print ($2 ~ /^flannel(\.1|-v6\.1)$/ ? "flannel " : "other-vxlan ") $2}'
for network; do
  case $network in *:*) family=-6 ;; *) family=-4 ;; esac
  [ $family = -4 ] || ! nft list chain inet firewalld filter_PREROUTING | grep -q 'iif oif missing' || echo "ipv6-rpfilter -"
  ip $family route show root "$network" | awk '$2 == "via" && $5 !~ /^flannel/ {print "direct-route " $1; exit}'
done
true
