# Records the settings that kubeadm stores in the cluster.
# Needs: clients failures
# Remembers what kubeadm was told: $@, such as kubelet=DIGEST, as annotations of the ConfigMap in which the cluster is described. A new
# cluster has none yet, and was made with these settings.
remember_stored() {
  kubectl_here --request-timeout 20s -n kube-system annotate configmap mainstay --overwrite "${@/#/mainstay.dev/}" > /dev/null 2> /run/mainstay/said ||
    grep -q NotFound /run/mainstay/said || die "$(cat /run/mainstay/said)" 75
}
# Runs phase $@ of "kubeadm init" by the configuration $input. With admin.conf itself it would ask this master's apiserver by its
# address, which is not in the certificate once the host has moved.
kubeadm_phase() {
  local own=$input.kubeconfig failed=
  (umask 077 && sed 's|^\( *server: \).*|\1https://127.0.0.1:6443|' /etc/kubernetes/admin.conf > "$own")
  kubeadm init phase "$@" --config "$input" --kubeconfig "$own" > "$log" 2>&1 || failed=yes
  rm -f "$own"
  [ -z "$failed" ] || kubeadm_error "$log"
}
