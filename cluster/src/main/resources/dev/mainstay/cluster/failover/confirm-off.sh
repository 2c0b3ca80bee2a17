# Marks the Node $1 as fenced, after a person or $2 has confirmed that its machine is off.
# Needs: failover/taints
node=$1
read_lease || die "cannot read the node's Lease (HTTP status $http_status)"
last_renewal=$renewed
# A kubelet renews its Lease every ten seconds. The node's clock may be wrong, so the time in the Lease proves nothing.
for _ in {1..15}; do
  sleep 1
  read_lease || die "cannot read the node's Lease (HTTP status $http_status)"
  [ "$renewed" = "$last_renewal" ] || die "the node still renews its Lease, so its machine is running; nothing was changed"
done
mark_fenced() { read_lease && [ "$renewed" = "$last_renewal" ] && update_lease fenced "$prefix/verdict=$renewed"; }
retry_conflicts mark_fenced && retry_conflicts set_taints fenced || die "cannot mark the node as fenced (HTTP status $http_status)"
# The masters may have reverted the verdict just before the taint was added.
if read_lease && [ "$state" != fenced ]; then retry_conflicts set_taints "$state"; fi
record_event Warning NodeFenced "${2:-A person} confirmed that the machine is off. Its stateful pods can move." || true
