# Starts the tunnel, and prints this host's public key and addresses. With $1 = flannel, it first waits until flannel has chosen its own.
# Needs: observe/network network/wireguard/load network/wireguard/report
[ -x "$wireguard_programs/wg" ] || die "the WireGuard tools are missing, because the control machine could not download them"
while [ "$1" = flannel ] && [ ! -e /run/flannel/subnet.env ] && [ $SECONDS -lt 45 ]; do sleep 0.2; done
load_wireguard
report_wireguard_identity
local_addresses | sed 's/^/local-address /'
second_addresses | sed 's/^/second-address /'
# Behind NAT, the kubelet and flannel use the source address of the default route. This lookup sends nothing.
for target in 192.0.2.0 2001:db8::; do
  ip route get $target 2> /dev/null | sed -n 's/.* src \([^ ]*\).*/default-source \1/p'
done
