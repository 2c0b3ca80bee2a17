# Forbids fencing the Node $1 for $2 seconds, and forgets that it has flapped. With 0 seconds, it allows fencing again.
# Needs: failover/lease
node=$1 end=''
[ "$2" = 0 ] || end=$((EPOCHSECONDS + $2))
hold() { read_lease && update_lease "$state" "$prefix/no-fence-until=$end" "$prefix/returns="; }
retry_conflicts hold || [ "$http_status" = 404 ] || die "cannot change the node's Lease (HTTP status $http_status)"
