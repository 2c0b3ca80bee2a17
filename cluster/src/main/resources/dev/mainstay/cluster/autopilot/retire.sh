# Deletes the Node $1, which a spare replaces. If its machine may still run stateful pods, the Node only gets a label.
# Needs: control-plane failover/workloads
node=$1
taints=$(kubectl_here --request-timeout 20s get node "$node" --ignore-not-found -o 'jsonpath={.metadata.name} {.spec.taints[*].key}')
pods=$(list_pods)
stateful=$(awk -F'|' '$3 == "StatefulSet" || ($4 != "" && $3 !~ /^(DaemonSet|Node)$/)' <<< "$pods")
# The verdict is stored on the Lease.
kubectl_here --request-timeout 20s -n kube-node-lease delete lease --ignore-not-found --wait=false "$node"
if [[ -z $taints || -z $stateful || $taints = *node.kubernetes.io/out-of-service* ]]; then
  delete_nodes "$node"
else
  # Most DaemonSets select nodes by their operating system. Without that label, their rollouts do not wait for this one.
  kubectl_here --request-timeout 20s label node "$node" --overwrite node-restriction.kubernetes.io/mainstay-retired=true \
    node.kubernetes.io/exclude-from-external-load-balancers=true kubernetes.io/os- beta.kubernetes.io/os-
fi
