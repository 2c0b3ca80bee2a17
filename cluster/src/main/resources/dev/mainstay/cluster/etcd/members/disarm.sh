# Lets etcd take changes again after its database was full.
# Needs: clients
said=$(etcdctl_here alarm disarm --command-timeout 10s 2>&1) || die "$said"
left=$(etcdctl_here alarm list --command-timeout 10s 2>&1) || die "$left"
[ -z "$left" ] || fail etcd-still-full "the database is still full: $left"
