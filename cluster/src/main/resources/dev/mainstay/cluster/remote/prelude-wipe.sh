# Deletes a node's data and its pod network.
# Needs: node ownership
# Removes what a cluster left in the CNI directories $@, whichever network plugin it used. Files that were there before the cluster stay.
forget_cni() {
  local before
  [ -e $cni_before ] || [ -e /etc/mainstay/node.json ] || return 0
  # The list is also missing if an older Mainstay did not record it. Nothing is kept in that case.
  before=$([ ! -e $cni_before ] || cat $cni_before)
  find "$@" -mindepth 1 -maxdepth 1 2> /dev/null | { grep -vxF "$before" || true; } | xargs -r -d '\n' rm -rf
}
# Empties /var/lib/kubelet, and deletes kubeadm's and Mainstay's data in /var/lib/etcd. Both directories may be mount points. Another etcd
# on the host may keep its data in /var/lib/etcd too, and on a worker any data there belongs to such an etcd. Volumes that are mounted under
# /var/lib/kubelet belong to pods. They are unmounted first, and nothing is deleted if that fails.
empty_state() {
  local volumes volume node tries=0
  systemctl stop kubelet.service 2> /dev/null || true
  ! systemctl is-active -q kubelet.service || die "the kubelet does not stop; none of its data was deleted"
  while volumes=$(awk '$2 ~ "^/var/lib/kubelet/" {print $2}' /proc/mounts | sort -r) && [ -n "$volumes" ]; do
    [ $tries -lt 40 ] || fail volume-still-mounted "the volume $(tail -n 1 <<< "$volumes") cannot be unmounted; nothing was deleted"
    [ $tries = 0 ] || sleep 0.25
    tries=$((tries + 1))
    # The kernel writes spaces as \040.
    while read -r volume; do umount "$(printf '%b' "$volume")" 2> /dev/null || true; done <<< "$volumes"
  done
  [ ! -d /var/lib/kubelet ] || find /var/lib/kubelet -xdev -mindepth 1 -delete 2> /dev/null || true
  node=$([ ! -e /etc/mainstay/node.json ] || cat /etc/mainstay/node.json)
  [[ $node != *'"role":"worker"'* ]] || return 0
  rm -rf --one-file-system /var/lib/etcd/member /var/lib/etcd/mainstay-* || die "the etcd data in /var/lib/etcd cannot be deleted"
}
# Deletes directory $1 and its content. A mount point is only emptied.
delete_folder() {
  rm -rf --one-file-system "$1" 2> /dev/null || [ -z "$(ls -A "$1")" ] || die "$1 cannot be deleted"
}
# Removes the network interfaces and packet filter rules of pods and Services.
forget_pod_network() {
  # The routes of flannel's backend host-gw are on the host's own interface, so deleting the interfaces below does not remove them.
  if [ ! -e /sys/class/net/flannel.1 ] && [ ! -e /sys/class/net/flannel-v6.1 ] && [ -f /run/flannel/subnet.env ]; then
    sed -n 's/^FLANNEL_NETWORK=/-4 /p; s/^FLANNEL_IPV6_NETWORK=/-6 /p' /run/flannel/subnet.env | while read -r family network; do
      ip "$family" route flush root "$network" 2> /dev/null || true
    done
  fi
  for link in flannel.1 flannel-v6.1 cni0; do
    ip link del $link 2>/dev/null || true
  done
  # kube-proxy creates these tables in nftables mode.
  for family in ip ip6; do
    nft delete table $family kube-proxy 2> /dev/null || true
  done
  # Run both the host's iptables and Mainstay's, because they may see different tables.
  for tool in iptables ip6tables $tools/bin/iptables $tools/bin/ip6tables; do
    command -v $tool-save > /dev/null || continue
    $tool-save 2>/dev/null | grep -v -E 'KUBE|FLANNEL|CNI-' | $tool-restore 2>/dev/null || true
  done
}
