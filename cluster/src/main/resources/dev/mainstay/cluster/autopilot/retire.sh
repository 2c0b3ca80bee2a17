# Deletes the Node $1, which a spare replaces. With the argument "keep", the Node only gets a label, unless it is fenced.
# Needs: control-plane
node=$1
taints=$(kubectl_here --request-timeout 20s get node "$node" --ignore-not-found -o 'jsonpath={.metadata.name} {.spec.taints[*].key}')
# The verdict is stored on the Lease.
kubectl_here --request-timeout 20s -n kube-node-lease delete lease --ignore-not-found --wait=false "$node"
if [[ -z $taints || ${2:-} != keep || $taints = *node.kubernetes.io/out-of-service* ]]; then
  delete_nodes "$node"
else
  # Most DaemonSets select nodes by their operating system. Without that label, their rollouts do not wait for this one.
  kubectl_here --request-timeout 20s label node "$node" --overwrite node-restriction.kubernetes.io/mainstay-retired=true \
    node.kubernetes.io/exclude-from-external-load-balancers=true kubernetes.io/os- beta.kubernetes.io/os-
fi
