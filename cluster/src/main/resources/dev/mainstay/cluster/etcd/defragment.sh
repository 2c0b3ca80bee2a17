# Lets this host's etcd member give unused space of its database back. The member answers nobody meanwhile.
# Needs: clients step-lock
one_at_a_time
before=$(stat -c %s /var/lib/etcd/member/snap/db)
said=$(etcdctl_here defrag --command-timeout 15m 2>&1) || die "$said"
etcdctl_here endpoint status --command-timeout 10s > /dev/null || die "etcd does not respond after the defragmentation" 75
echo "$before $(stat -c %s /var/lib/etcd/member/snap/db)"
