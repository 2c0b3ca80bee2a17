# Runs kubeadm init and kubeadm join.
# Needs: failures kubeconfig
# Runs kubeadm with the configuration and the log of its command $1.
run_kubeadm() {
  local log=/var/lib/mainstay/log/$1.log attempt=1
  until kubeadm "$@" --config "/etc/mainstay/kubeadm/$1.yaml" >> "$log" 2>&1; do
    # kubeadm reads the cluster's configuration before it changes anything, and gives up if the response is cut off.
    [[ $((attempt++)) -lt 3 && $(tail -n 2 "$log") == *'unable to fetch the kubeadm-config'*'Please retry'* ]] || kubeadm_error "$log"
    : > "$log"
  done
}
# Points the components $@ to this master's own API server. Doing so before they start saves a restart.
start_with_own_apiserver() {
  local component
  for component; do point_kubeconfig "/etc/kubernetes/$component.conf" https://127.0.0.1:6443; done
}
