# Faults of a host that both observe.sh and etcd/members/look.sh report.
# Needs: health node
# Prints "disk DIRECTORY FILE_SYSTEM_ID BLOCK_SIZE BLOCKS FREE_BLOCKS INODES FREE_INODES" for each of the directories $@ that exists.
disk_usage() { stat -fc 'disk %n %i %S %b %a %c %d' "$@" 2> /dev/null || true; }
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
# Prints "cut-off ID ID...": the ID of this host's etcd member, then the IDs of the members that it cannot reach, including those that are
# down. Prints nothing if it reaches all of them. etcd probes each peer itself. Starting half a minute after its start, it logs the
# unreachable ones every five seconds. Its connections prove nothing, because TCP keeps a connection open for 15 minutes while all packets
# are dropped.
cut_off_members() {
  local file log='' text since lost
  [ -f /etc/kubernetes/manifests/etcd.yaml ] || return 0
  for file in /var/log/pods/kube-system_etcd-*/etcd/*.log; do [ ! "$file" -nt "$log" ] || log=$file; done
  [ -n "$log" ] && text=$(tail -qc 200000 "$log" 2> /dev/null) && [[ $text =~ 'prober detected unhealthy status' ]] || return 0
  TZ=UTC printf -v since '%(%FT%T)T' $((EPOCHSECONDS - 12))
  lost=$(printf '%s\n' "$text" | awk -v since="$since" '
    /prober detected unhealthy status/ && match($0, /"ts":"[^"]*"/) && substr($0, RSTART + 6, 19) >= since &&
      match($0, /"remote-peer-id":"[0-9a-f]*"/) && !seen[peer = substr($0, RSTART + 18, RLENGTH - 19)]++ {printf " %s", peer}')
  [ -z "$lost" ] || etcd_says /metrics | awk -F'"' -v lost="$lost" '/^etcd_server_id[{]/ {print "cut-off " $2 lost; exit}'
}
