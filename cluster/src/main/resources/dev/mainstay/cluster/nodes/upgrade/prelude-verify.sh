# Verifies a node after its upgrade, before the next node is upgraded.
# Needs: digest fingerprints
# Prints what an upgrade must not change: certificates and keys, the servers in kubeconfigs, and Mainstay's block in /etc/hosts. Each line
# ends with the path of its file.
what_lasts() {
  # Skip the kubelet's own certificates, which it rotates whenever they are due.
  fingerprints | grep -v ' /var/lib/kubelet/' || true
  grep -Hs '^ *server: ' /etc/kubernetes/*.conf | sed 's/^\([^:]*\):\(.*\)/\2 \1/'
  echo "$(sed -n '/^# BEGIN mainstay /,/^# END mainstay /p' /etc/hosts | digest) /etc/hosts"
}
# Prints one line for each patched setting that is missing from the static pod manifests in directory $1.
lacking_patches() {
  local etcd=$1/etcd.yaml apiserver=$1/kube-apiserver.yaml
  [ -e "$apiserver" ] || return 0
  grep -qF "etcd.advertise-client-urls: https://$name:2379" "$etcd" || echo "etcd is not registered by name"
  grep -q 'mountPath: /etc/hosts$' "$etcd" || echo "etcd does not mount /etc/hosts"
  grep -q -e '--initial-cluster-state=existing' "$etcd" || echo "etcd is missing --initial-cluster-state=existing"
  ! grep '^ *host: ' "$apiserver" | grep -qv ' 127[.]0[.]0[.]1$' || echo "kube-apiserver is not probed on 127.0.0.1"
}
# Fails if either of the checks above finds a problem. $1: the output of what_lasts before the upgrade.
verify_upgraded() {
  local faults
  faults=$(grep -vxF "$(what_lasts)" <<< "$1" | sed 's/.* //; s/$/ has changed/' | sort -u; lacking_patches /etc/kubernetes/manifests)
  [ -n "$faults" ] || return 0
  echo "$faults" >> $log
  fail upgrade-verification-failed "$faults
this node runs $version, but the checks after the upgrade failed, so the run stops here"
}
