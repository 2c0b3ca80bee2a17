# Waits until this master's API server is ready. Changes nothing.
# Needs: kubeadm/plain
await "the API server on this master is not ready" kubectl_plain get --raw /readyz
