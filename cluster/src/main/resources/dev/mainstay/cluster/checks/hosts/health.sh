# Prints the proxy's view of its backends: "backend BACKEND SERVER STATE SECONDS", the last since the state is as it is. On a
# master that has tried to back up its etcd: "backup OK AGE", whether its last try went well (1 or 0) and how many seconds ago
# its last good one was taken, - without one.
# "pod NAMESPACE/NAME ADDRESS" for one pod of each small range of addresses that pods here have.
# "stalled-peer ADDRESS" as stalled_peers prints it.
# "renewal AGE RESULT MESSAGE" for the last run of automatic renewal, and "renewed AGE" for its last renewal, both in seconds.
# "repair-conflict WHAT" for each thing that the node has stopped repairing.
# On a master that has the settings of a backup bucket: "bucket", and after its first upload "upload OK AGE REASON".
# Needs: mtu checks/hosts/backends
set +e
# shellcheck disable=SC2046  # words
exec 9< <(find_tunnel && stalled_peers $(tunnel_peers 4))
print_backends
backups=/var/lib/mainstay/metrics/mainstay-etcd-backup.prom
[ ! -e $backups ] || awk -v now="$EPOCHSECONDS" '
  /^mainstay_etcd_backup_last_success_seconds/ { age = now - $2 }
  /^mainstay_etcd_backup_last_try_ok/ { ok = $2 }
  END { if (ok != "") print "backup " ok " " (age == "" ? "-" : age) }' $backups 2> /dev/null
if { read -r time result < /var/lib/mainstay/renewal/last-run; } 2> /dev/null; then
  # A run from before the last boot says nothing about the timer.
  [ ! -e /run/mainstay/renewal-started ] || echo "renewal $((EPOCHSECONDS - time)) $result"
fi
if { read -r time < /var/lib/mainstay/renewal/last-renewal; } 2> /dev/null; then echo "renewed $((EPOCHSECONDS - time))"; fi
for what in hosts proxy; do [ ! -e /run/mainstay/repair/$what.conflict ] || echo "repair-conflict $what"; done
if [ -e /etc/mainstay/etcd-bucket.conf ]; then
  echo bucket
  awk -v now="$EPOCHSECONDS" '{ if ($2 != "-") $2 = now - $2; print "upload " $0 }' /var/lib/mainstay/etcd-upload 2> /dev/null
fi
# as the network's plugins said it when they made each pod's; after a reboot those of old ones lie there still
results=()
for result in /var/lib/cni/results/*-eth0; do
  pod=${result%-eth0}
  [ -d "/run/containerd/io.containerd.runtime.v2.task/k8s.io/${pod##*-}" ] && results+=("$result")
done
[ ${#results[@]} = 0 ] || awk '
  function after(mark) {text = substr($0, index($0, mark) + length(mark)); sub(/".*/, "", text); return text}
  {
    name = after("\"K8S_POD_NAMESPACE\",\"") "/" after("\"K8S_POD_NAME\",\"")
    for (rest = $0; match(rest, /"address":"[^"\/]*/); rest = substr(rest, RSTART + RLENGTH)) {
      address = range = substr(rest, RSTART + 11, RLENGTH - 11)
      sub(/[.:][^.:]*$/, "", range)
      if (!seen[range]++) print "pod " name " " address
    }
  }' "${results[@]}"
while read -r line; do echo "$line"; done <&9
