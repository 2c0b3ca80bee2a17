# Runs kubeadm init and kubeadm join.
# Needs: failures kubeconfig
# Runs kubeadm with the configuration and the log of its command $1.
run_kubeadm() {
  local log=/var/lib/mainstay/log/$1.log
  kubeadm "$@" --config "/etc/mainstay/kubeadm/$1.yaml" >> "$log" 2>&1 || kubeadm_error "$log"
}
# Points the components $@ to this master's own API server. Doing so before they start saves a restart.
start_with_own_apiserver() {
  local component
  for component; do point_kubeconfig "/etc/kubernetes/$component.conf" https://127.0.0.1:6443; done
}
