# Records the settings that kubeadm stores in the cluster.
# Needs: clients failures
# Records which settings were passed to kubeadm. The arguments, such as kubelet=DIGEST, become annotations of the ConfigMap that holds the
# stored configuration. A new cluster does not have that ConfigMap yet. It needs no record, because it was created with these settings.
remember_stored() {
  kubectl_here --request-timeout 20s -n kube-system annotate configmap mainstay --overwrite "${@/#/mainstay.dev/}" > /dev/null 2> /run/mainstay/said ||
    grep -q NotFound /run/mainstay/said || die "$(cat /run/mainstay/said)" 75
}
# Runs the phase $@ of "kubeadm init" with the configuration $input. It uses a copy of admin.conf that points to 127.0.0.1. With the
# original, kubeadm would connect to this master's API server by its address, which is not in the certificate after the host has moved.
kubeadm_phase() {
  local own=$input.kubeconfig failed=
  (umask 077 && sed 's|^\( *server: \).*|\1https://127.0.0.1:6443|' /etc/kubernetes/admin.conf > "$own")
  kubeadm init phase "$@" --config "$input" --kubeconfig "$own" > "$log" 2>&1 || failed=yes
  rm -f "$own"
  [ -z "$failed" ] || kubeadm_error "$log"
}
