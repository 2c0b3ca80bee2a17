# Compares the keys that all masters share. No key is printed.
# Needs: static-processes
# Prints "shared-key FILE SHA256" for each key that all masters share, without regard to its whitespace. Prints "shared-key FILE -" if masters may
# differ: during a CA rotation, or if the API server accepts several service account keys.
report_shared_keys() {
  local file text part sum files=() parts=()
  for file in /etc/kubernetes/pki/{sa.key,sa.pub,ca.key,etcd/ca.key,front-proxy-ca.key}; do
    [ -s $file ] || continue
    IFS= read -r -d '' text < $file || true
    if [ -e /var/lib/mainstay/ca-rotation ] || [[ $file = *.pub && $text = *-BEGIN*-BEGIN* ]]; then
      echo "shared-key $file -"
    else
      exec {part}<<< "${text//[[:space:]]/}"
      files+=("$file") parts+=("/dev/fd/$part")
    fi
  done
  [ ${#files[@]} = 0 ] || while read -r sum _; do
    echo "shared-key ${files[0]} $sum"
    files=("${files[@]:1}")
  done < <(sha256sum "${parts[@]}")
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
