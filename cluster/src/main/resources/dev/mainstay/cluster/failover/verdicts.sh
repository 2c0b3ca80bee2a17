# Prints "NODE STATE" for each Node whose Lease has a state. Changes nothing.
# Needs: failover/lease
request_timeout=4
call_api GET "$leases?labelSelector=$prefix/state" || die "cannot list the Leases of the nodes (HTTP status $http_status)"
sed 's/"metadata":{"name":"/\n&/g' <<< "$response" | while read -r response; do
  json_string node name
  json_string state $prefix/state
  [ -z "$node" ] || echo "$node $state"
done
