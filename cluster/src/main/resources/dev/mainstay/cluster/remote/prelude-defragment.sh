# Defragments this master's etcd member. The command line and the defragmentation timer both use it.
# Needs: clients
# Prints the size of the database in bytes before and after. The member does not respond in between.
defragment_member() {
  local before output
  before=$(stat -c %s /var/lib/etcd/member/snap/db)
  output=$(etcdctl_here defrag --command-timeout 15m 2>&1) || die "$output"
  etcdctl_here endpoint status --command-timeout 10s > /dev/null || die "etcd does not respond after the defragmentation" 75
  echo "$before $(stat -c %s /var/lib/etcd/member/snap/db)"
}
