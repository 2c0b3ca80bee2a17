# Deletes a node's data and its pod network.
# Needs: node ownership
# Takes away what a cluster left in CNI's folders $@, whatever network it had, and not what was there before it.
forget_cni() {
  local before
  [ -e $cni_before ] || [ -e /etc/mainstay/node.json ] || return 0
  # nor where an older Mainstay did not look
  before=$(cat $cni_before 2> /dev/null || true)
  find "$@" -mindepth 1 -maxdepth 1 2> /dev/null | { grep -vxF "$before" || true; } | xargs -r -d '\n' rm -rf
}
# Empties /var/lib/etcd of what is kubeadm's and ours (another etcd of the host may have its data beside, or on a worker be there
# alone), and /var/lib/kubelet; both may be mount points themselves. What pods have mounted below kubelet's is theirs: it is
# unmounted first, or nothing is deleted.
empty_state() {
  local volumes volume tries=0
  systemctl stop kubelet.service 2> /dev/null || true
  ! systemctl is-active -q kubelet.service || die "the kubelet does not stop; none of its data was deleted"
  while volumes=$(awk '$2 ~ "^/var/lib/kubelet/" {print $2}' /proc/mounts | sort -r) && [ -n "$volumes" ]; do
    [ $tries -lt 40 ] || fail volume-still-mounted "the volume $(tail -n 1 <<< "$volumes") cannot be unmounted; nothing was deleted"
    [ $tries = 0 ] || sleep 0.25
    tries=$((tries + 1))
    # the kernel writes spaces as \040
    while read -r volume; do umount "$(printf '%b' "$volume")" 2> /dev/null || true; done <<< "$volumes"
  done
  [ ! -d /var/lib/kubelet ] || find /var/lib/kubelet -xdev -mindepth 1 -delete 2> /dev/null || true
  [ "$(identity role)" != worker ] || return 0
  rm -rf --one-file-system /var/lib/etcd/member /var/lib/etcd/mainstay-* || die "the etcd data in /var/lib/etcd cannot be deleted"
}
# Deletes folder $1 with all in it; one that is a mount point stays, empty.
delete_folder() {
  rm -rf --one-file-system "$1" 2> /dev/null || [ -z "$(ls -A "$1")" ] || die "$1 cannot be deleted"
}
# Takes away the links and packet filter rules of pods and services.
forget_pod_network() {
  for link in flannel.1 flannel-v6.1 cni0; do
    ip link del $link 2>/dev/null || true
  done
  # of kube-proxy's nftables mode
  for family in ip ip6; do
    nft delete table $family kube-proxy 2> /dev/null || true
  done
  # the host's own may know other tables
  for tool in iptables ip6tables $tools/bin/iptables $tools/bin/ip6tables; do
    command -v $tool-save > /dev/null || continue
    $tool-save 2>/dev/null | grep -v -E 'KUBE|FLANNEL|CNI-' | $tool-restore 2>/dev/null || true
  done
}
