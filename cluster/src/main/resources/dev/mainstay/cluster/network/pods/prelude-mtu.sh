# Changes the MTU of the pod network on this host.
# flannel sets the MTU only when it creates an interface. This gives those that exist an MTU of $1, so that no pod has to restart.
set_pod_mtu() {
  # A pod that starts later keeps its MTU on both ends of its interface, where it can be found.
  local tunnel namespace port veths=(/sys/class/net/cni0/brif/*)
  for tunnel in flannel.1 flannel-v6.1; do
    [ -e /sys/class/net/$tunnel ] || continue
    ip link set $tunnel mtu "$1" || return
    [ ! -f /run/flannel/subnet.env ] || sed -i "s/^FLANNEL_MTU=.*/FLANNEL_MTU=$1/" /run/flannel/subnet.env
  done
  # A pod may be deleted meanwhile.
  for namespace in /run/netns/cni-*; do nsenter --net="$namespace" ip link set eth0 mtu "$1" 2> /dev/null || true; done
  for port in "${veths[@]}" cni0; do ip link set "${port##*/}" mtu "$1" 2> /dev/null || true; done
}
