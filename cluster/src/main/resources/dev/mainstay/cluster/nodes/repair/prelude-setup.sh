# The files that kubeadm writes on a node, and the addresses that its pods use.
# Needs: kubelet-files
# Whether Mainstay has kept a complete copy of the file $1.
has_copy() {
  local sum
  [ -s "$kubelet_read/${1##*/}" ] && read -r sum _ < <(sha256sum "$kubelet_read/${1##*/}") && grep -qsxF "$sum  $1" /etc/mainstay/kubelet-reads
}
# Prints the addresses, with their prefix lengths, that flannel and the bridge have as the gateway of this node's pods.
pod_gateways() {
  local key value
  [ -f /run/flannel/subnet.env ] || return 0
  while IFS='=' read -r key value; do
    case $key in FLANNEL_SUBNET | FLANNEL_IPV6_SUBNET) echo "$value" ;; esac
  done < /run/flannel/subnet.env
  [ ! -e /sys/class/net/cni0 ] || ip -o address show dev cni0 scope global | while read -r _ _ _ value _; do echo "$value"; done
}
# Prints "lost-file FILE" for each of kubeadm's and Mainstay's own files that is missing or empty, and "copy-of FILE" if there is a copy.
report_setup() {
  local file line
  for file in /etc/mainstay/address /var/lib/mainstay/hosts /var/lib/kubelet/{config.yaml,kubeadm-flags.env} \
    /etc/kubernetes/manifests/{etcd,kube-{apiserver,controller-manager,scheduler}}.yaml; do
    [ ! -s $file ] || continue
    line=${file##*/}
    # The kubelet also runs a manifest that was renamed.
    [[ $file != */manifests/* ]] || ! compgen -G '/etc/kubernetes/manifests/*' > /dev/null ||
      ! grep -qsx "  name: ${line%.yaml}" /etc/kubernetes/manifests/* || continue
    echo "lost-file $file"
    ! has_copy $file || echo "copy-of $file"
  done
}
