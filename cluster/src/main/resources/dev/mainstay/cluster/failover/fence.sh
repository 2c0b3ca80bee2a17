# Runs the user's fence script for a dead node, unless the node is already fenced. The arguments are those of fence-node.sh, without a deadline.
# Needs: clients failover/fencing
node=$1
is_fenced() {
  read_lease || die "cannot read the node's Lease (HTTP status $http_status)"
  [ "$state $verdict" = "fenced $renewed" ]
}
is_fenced || etcdctl_here lock --ttl 120 /mainstay/fence -- bash $fence_directory/fence-node.sh "$@" $((EPOCHSECONDS + 120)) overdue || true
is_fenced || die "the fence script did not confirm that the machine is off; read /var/lib/mainstay/log/fence.log on this host"
retry_conflicts set_taints fenced
