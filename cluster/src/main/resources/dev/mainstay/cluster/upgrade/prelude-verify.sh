# What is verified after a node's upgrade, before the next node's turn.
# Needs: digest fingerprints
# What no upgrade may change, a line each that ends with its file: certificates and keys, where kubeconfigs lead, the hosts block.
what_lasts() {
  # kubelet rotates its own whenever they are due
  fingerprints | grep -v ' /var/lib/kubelet/' || true
  grep -Hs '^ *server: ' /etc/kubernetes/*.conf | sed 's/^\([^:]*\):\(.*\)/\2 \1/'
  echo "$(sed -n '/^# BEGIN mainstay /,/^# END mainstay /p' /etc/hosts | digest) /etc/hosts"
}
# What the static pods in folder $1 lack of their patches, a line each.
lacking_patches() {
  local etcd=$1/etcd.yaml apiserver=$1/kube-apiserver.yaml
  [ -e "$apiserver" ] || return 0
  grep -qF "etcd.advertise-client-urls: https://$name:2379" "$etcd" || echo "etcd is not registered by name"
  grep -q 'mountPath: /etc/hosts$' "$etcd" || echo "etcd does not mount /etc/hosts"
  grep -q -e '--initial-cluster-state=existing' "$etcd" || echo "etcd is missing --initial-cluster-state=existing"
  ! grep '^ *host: ' "$apiserver" | grep -qv ' 127[.]0[.]0[.]1$' || echo "kube-apiserver is not probed on 127.0.0.1"
}
# Ends where one of these does not hold. $1: what_lasts before the upgrade.
verify_upgraded() {
  local faults
  faults=$(grep -vxF "$(what_lasts)" <<< "$1" | sed 's/.* //; s/$/ has changed/' | sort -u; lacking_patches /etc/kubernetes/manifests)
  [ -n "$faults" ] || return 0
  echo "$faults" >> $log
  fail upgrade-verification-failed "$faults
this node runs $version, but the checks after the upgrade failed, so the run stops here"
}
