# Faults of a host that both observe.sh and etcd/members/look.sh report.
# Needs: health node
# Prints "disk DIRECTORY FILE_SYSTEM_ID BLOCK_SIZE BLOCKS FREE_BLOCKS INODES FREE_INODES" for each of the directories $@ that exists.
disk_usage() { stat -f -c 'disk %n %i %S %b %a %c %d' "$@" 2> /dev/null || true; }
# Prints "etcd-crash BASE64" with the first fatal line in etcd's log, if etcd has exited with one and does not respond.
etcd_crash() {
  local logs=1 line
  [ -f /etc/kubernetes/manifests/etcd.yaml ] && [ -z "$(etcd_says /health)" ] || return 0
  # An etcd that the kubelet has just restarted has not failed yet, so the previous log counts as well.
  [ -z "$(static_process etcd)" ] || logs=2
  line=$(ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log 2> /dev/null | head -n $logs | xargs -r tail -qc 200000 | cut -d' ' -f4- |
    grep -a -m 1 -E '^(panic: |fatal error: |unexpected fault address|flag provided but not defined|invalid value )|"level":"(fatal|panic)"') || true
  [ -z "$line" ] || echo "etcd-crash $(cut -c1-4000 <<< "$line" | base64 -w0)"
}
