# Removes what the NetworkPolicy controller has left on this node. $1: the name of its DaemonSet, which has been deleted.
# Needs: network/policies/rules step-lock
one_at_a_time
# The controller would restore its rules, and the kubelet would restart a container that is only stopped.
deadline=$((SECONDS + 30))
while :; do
  pods=$(crictl pods -q --state ready --namespace kube-system --label "k8s-app=$1") || die "the container runtime does not respond"
  [ -n "$pods" ] || break
  if [ $SECONDS -ge $deadline ]; then
    xargs crictl rmp -f <<< "$pods" > /dev/null
    break
  fi
  sleep 0.25
done
forget_network_policies || die "cannot remove the firewall rules and ipsets of NetworkPolicies"
