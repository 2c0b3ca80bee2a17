# Marks the Node $1 as fenced, after a person has confirmed that its machine is off.
# Needs: failover/fencing
node=$1
read_lease || die "cannot read the node's Lease (HTTP status $http_status)"
last_renewal=$renewed
# A kubelet renews its Lease every ten seconds. The node's clock may be wrong, so the time in the Lease proves nothing.
for _ in {1..15}; do
  sleep 1
  read_lease || die "cannot read the node's Lease (HTTP status $http_status)"
  [ "$renewed" = "$last_renewal" ] || die "the node still renews its Lease, so its machine is running; nothing was changed"
done
mark_fenced "$last_renewal" "A person" || die "cannot mark the node as fenced (HTTP status $http_status)"
