#!/bin/bash
# Written by Mainstay; changes are undone by the next apply.
# Keeps the cluster's packets within network.mtu. $1: that MTU, or "default" to return to the MTU of the interface. $2: the bytes that
# flannel's tunnel adds to a packet; 0 with the backend host-gw, which has no tunnel.
set -u
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:/usr/local/lib/mainstay/tools/bin
# Needs: network/pods/mtu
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
if [ "$mtu" = default ] && [ "$overhead" = 0 ]; then
  # With host-gw, this file has the MTU of the node's interface.
  mtu=$(sed -n 's/^FLANNEL_MTU=//p' /run/flannel/subnet.env 2> /dev/null)
elif [ "$mtu" = default ]; then
  mtu=$(cat /sys/class/net/flannel{.1,-v6.1}/lower_*/mtu 2> /dev/null | head -n 1)
fi
# The bridge of another network plugin may have the same name.
[ "$overhead" = 0 ] || [ -e /sys/class/net/flannel.1 ] || [ -e /sys/class/net/flannel-v6.1 ] || exit 0
[ -z "$mtu" ] || set_pod_mtu $((mtu - overhead))
