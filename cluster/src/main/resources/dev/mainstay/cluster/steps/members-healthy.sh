# Says whether every etcd member is a voter and healthy, which a join needs.
# Needs: clients
members=$(etcdctl_here member list -w fields) || die "cannot list the etcd members" 75
grep -q '"IsLearner" : true' <<< "$members" && die "an etcd learner has not been promoted yet" 75
health=$(etcdctl_here endpoint health --cluster --command-timeout 4s 2>&1) || {
  unhealthy=$(grep 'is unhealthy' <<< "$health") || unhealthy=$health
  die "$(head -n 3 <<< "$unhealthy")" 75
}
