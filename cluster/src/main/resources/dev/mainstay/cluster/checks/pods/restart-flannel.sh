# Restarts flannel on this node, which then writes its routes and files again. The kernel keeps forwarding meanwhile.
# Needs: step-lock
one_at_a_time
pods=$(timeout 20 crictl pods -q --namespace '^kube-flannel$' --label k8s-app=flannel)
for pod in $pods; do
  # The kubelet may remove the stopped sandbox first.
  timeout 60 crictl stopp "$pod" > /dev/null
  timeout 60 crictl rmp "$pod" > /dev/null 2>&1 || true
done
