# Compares the keys that all masters share. No key is printed.
# Needs: fingerprints static-processes
# Queues "shared-key SHA256 FILE" for each key that all masters share, without regard to its whitespace. Prints "shared-key - FILE" if
# masters may differ: during a CA rotation, or if the API server accepts several service account keys.
queue_shared_keys() {
  local file text
  for file in /etc/kubernetes/pki/{sa.key,sa.pub,ca.key,etcd/ca.key,front-proxy-ca.key}; do
    [ -s $file ] && read_text $file || continue
    if [ -e /var/lib/mainstay/ca-rotation ] || [[ $file = *.pub && $text =~ -BEGIN.*-BEGIN ]]; then
      echo "shared-key - $file"
    else
      queue_text_digest shared-key $file "${text//[[:space:]]/}"
    fi
  done
}
# Prints "stale COMPONENT" for each component that cannot see the current keys until it restarts. Either a repair has replaced them, or its
# container still mounts a directory that was deleted.
report_stale_components() {
  local mounted component directory
  [ ! -f /var/lib/mainstay/stale-keys ] || while read -r component; do echo "stale $component"; done < /var/lib/mainstay/stale-keys
  [ -f /etc/kubernetes/manifests/kube-apiserver.yaml ] || return 0
  for component in "${!static_processes[@]}"; do
    directory=/etc/kubernetes/pki
    [ "$component" != etcd ] || directory+=/etcd
    mounted=/proc/${static_processes[$component]}/root$directory
    [ -e "$mounted" ] && [ ! "$mounted" -ef $directory ] || continue
    ! grep -qsx " *- mountPath: $directory" "/etc/kubernetes/manifests/$component.yaml" || echo "stale $component"
  done
}
