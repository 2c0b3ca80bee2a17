# The cluster-info ConfigMap, from which kubeadm takes the CA of a joining node.
# Needs: clients
# Stores this master's CA certificate in it.
publish_cluster_info() {
  local kubeconfig
  kubeconfig=$(kubectl_here --request-timeout 20s -n kube-public get configmap cluster-info -o 'jsonpath={.data.kubeconfig}')
  kubeconfig=$(sed "s|\(certificate-authority-data: \).*|\1$(base64 -w0 < /etc/kubernetes/pki/ca.crt)|; s/^/    /" <<< "$kubeconfig")
  kubectl_here --request-timeout 20s -n kube-public patch configmap cluster-info --type merge -p $'data:\n  kubeconfig: |\n'"$kubeconfig"$'\n' > /dev/null
}
