#!/bin/bash
# Written by Mainstay; changes are undone by the next apply.
# Keeps the cluster's packets within network.mtu. $1: that MTU, or "default" to return to the MTU of the interface. $2: the bytes that
# flannel's tunnel adds to a packet; 0 with the backend host-gw, which has no tunnel.
set -u
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/lib/mainstay/tools/bin
mtu=$1 overhead=$2
# TCP between nodes: each side announces a maximum segment size that fits. The host's other traffic is left alone.
if [ "$mtu" = default ]; then
  nft delete table inet mainstay-mtu 2> /dev/null
else
  ports='{ 2379, 2380, 6443, 7444, 7446, 10250 }'
  nft -f - << EOF || exit 1
add table inet mainstay-mtu
delete table inet mainstay-mtu
table inet mainstay-mtu {
  chain clamp {
    meta nfproto ipv4 tcp option maxseg size > $((mtu - 40)) tcp option maxseg size set $((mtu - 40))
    meta nfproto ipv6 tcp option maxseg size > $((mtu - 60)) tcp option maxseg size set $((mtu - 60))
  }
  chain postrouting {
    type filter hook postrouting priority mangle; policy accept;
    oifname != "lo" tcp flags & syn == syn tcp dport $ports jump clamp
    oifname != "lo" tcp flags & syn == syn tcp sport $ports jump clamp
  }
}
EOF
fi
# Pods: flannel sets the MTU only when it creates an interface, so those that exist are changed here and no pod has to restart.
for tunnel in flannel.1 flannel-v6.1; do
  [ -e /sys/class/net/$tunnel ] || continue
  [ "$mtu" != default ] || mtu=$(cat /sys/class/net/$tunnel/lower_*/mtu)
  pod_mtu=$((mtu - overhead))
  ip link set $tunnel mtu $pod_mtu || exit 1
done
if [ "$overhead" = 0 ]; then
  # With host-gw, this file has the MTU of the node's interface.
  [ "$mtu" != default ] || mtu=$(sed -n 's/^FLANNEL_MTU=//p' /run/flannel/subnet.env 2> /dev/null)
  pod_mtu=$mtu
elif [ -n "${pod_mtu:-}" ] && [ -f /run/flannel/subnet.env ]; then
  sed -i "s/^FLANNEL_MTU=.*/FLANNEL_MTU=$pod_mtu/" /run/flannel/subnet.env
fi
[ -n "${pod_mtu:-}" ] || exit 0
# A pod may be deleted meanwhile.
for namespace in /run/netns/cni-*; do nsenter --net="$namespace" ip link set eth0 mtu "$pod_mtu" 2> /dev/null; done
for port in /sys/class/net/cni0/brif/* cni0; do ip link set "${port##*/}" mtu "$pod_mtu" 2> /dev/null; done
exit 0
