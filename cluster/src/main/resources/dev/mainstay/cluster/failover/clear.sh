# Removes the verdicts and the taints of the Nodes in the arguments.
# Needs: failover/taints
for node; do retry_conflicts clear_verdict || die "cannot remove the taints of $node (HTTP status $http_status)"; done
