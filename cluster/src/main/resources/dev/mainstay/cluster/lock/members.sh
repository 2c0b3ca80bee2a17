# Prints the names of etcd's voting members, one per line. Fails if this master's member has no quorum. Changes nothing.
# Needs: clients
members=$(etcdctl_here member list --command-timeout 5s -w simple)
awk -F', ' '$NF == "false" {print $3}' <<< "$members"
