# Points the kubeconfigs in ConfigMaps to the URL $endpoint.
# Needs: nodes/settings/kube-proxy kubeadm/plain
# NAMESPACE CONFIGMAP KEY: sets the server of the kubeconfig under that key.
set_server() {
  local kubeconfig
  kubeconfig=$(kubectl_plain -n "$1" get configmap "$2" -o "jsonpath={.data.${3//./\\.}}")
  kubeconfig=$(sed "s|^\( *server: \).*|\1$endpoint|; s/^/    /" <<< "$kubeconfig")
  kubectl_plain -n "$1" patch configmap "$2" --field-manager kubeadm --type merge -p $'data:\n'"  $3: |-"$'\n'"$kubeconfig"$'\n' > /dev/null
}
# Changes cluster-info and kube-proxy. Sets $daemonset, which is empty in a cluster without kube-proxy.
use_endpoint() {
  set_server kube-public cluster-info kubeconfig
  daemonset=$(kubectl_plain -n kube-system get daemonset kube-proxy --ignore-not-found -o name)
  if [ -n "$daemonset" ]; then
    set_server kube-system kube-proxy kubeconfig.conf
    hasten_kube_proxy
    kubectl_plain -n kube-system rollout restart "$daemonset" > /dev/null
  fi
}
