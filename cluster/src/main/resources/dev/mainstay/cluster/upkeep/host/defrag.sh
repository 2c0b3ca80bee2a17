# Defragments this master's etcd member when that is worth a short pause. mainstay-defrag.timer runs it every hour.
# Needs: control-plane defragment etcd-state step-lock upkeep/locks
[ "$(cat /etc/mainstay/stage 2> /dev/null)" = provisioned ] && ! is_interrupted || exit 0
skip() {
  echo "The etcd member was not defragmented, because $1. The next attempt is in an hour."
  exit 0
}
status=$(etcdctl_here endpoint status --command-timeout 10s -w json 2> /dev/null) || exit 0
size=$(number_of dbSize <<< "$status")
used=$(number_of dbSizeInUse <<< "$status")
# At least 100 MiB and 45% of the database must be unused.
[ $((size - used)) -ge $((100 << 20)) ] && [ $((100 * used)) -le $((55 * size)) ] || exit 0
# etcd writes a copy of the used part, and exits if the disk fills up.
[ $(($(df -Pk /var/lib/etcd | awk 'NR == 2 {print $4}') << 10)) -gt $((2 * used)) ] || skip "/var/lib/etcd has too little free space"
take_etcd_lock 300 || skip "the lock in etcd is not available"
members=$(other_members) || skip "etcd does not respond"
for member in $members; do
  [ "$(state_of_master "$member")" = healthy ] || skip "the master $member is not healthy"
done
take_cluster_lock "etcd defragmentation" || skip "a command holds the cluster lock"
one_at_a_time 60
yield_leadership
sizes=$(defragment_member)
echo "Defragmented the etcd member from $((${sizes% *} >> 20)) MiB to $((${sizes#* } >> 20)) MiB."
