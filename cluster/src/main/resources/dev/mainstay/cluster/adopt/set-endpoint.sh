# Points kubeadm's ConfigMaps and kube-proxy to the local proxies. Standard input: kubeadm's configuration. $2: the URL of the endpoint.
# Needs: addons/kube-proxy addons/stored adopt/plain clients files input step-lock
take_input "$1"
one_at_a_time
endpoint=$2 log=/run/mainstay/upload-config.log
if [ ! -e $originals/configmaps.yaml ]; then
  {
    kubectl_plain -n kube-system get configmap kubeadm-config kubelet-config kube-proxy coredns --ignore-not-found -o yaml
    echo ---
    kubectl_plain -n kube-public get configmap cluster-info -o yaml
  } > $originals/configmaps.yaml.mainstay-new
  replace_file $originals/configmaps.yaml
fi
# NAMESPACE CONFIGMAP KEY: sets the server of the kubeconfig under that key.
set_server() {
  local kubeconfig
  kubeconfig=$(kubectl_plain -n "$1" get configmap "$2" -o "jsonpath={.data.${3//./\\.}}")
  kubeconfig=$(sed "s|^\( *server: \).*|\1$endpoint|; s/^/    /" <<< "$kubeconfig")
  kubectl_plain -n "$1" patch configmap "$2" --field-manager kubeadm --type merge -p $'data:\n'"  $3: |-"$'\n'"$kubeconfig"$'\n' > /dev/null
}
kubeadm_phase upload-config all
set_server kube-public cluster-info kubeconfig
daemonset=$(kubectl_plain -n kube-system get daemonset kube-proxy --ignore-not-found -o name)
if [ -n "$daemonset" ]; then
  set_server kube-system kube-proxy kubeconfig.conf
  hasten_kube_proxy
  kubectl_plain -n kube-system rollout restart "$daemonset" > /dev/null
fi
