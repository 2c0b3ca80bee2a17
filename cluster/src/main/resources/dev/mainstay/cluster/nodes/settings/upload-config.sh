# Stores the cluster's settings in ConfigMaps kubeadm-config and kubelet-config, from which kubeadm takes them for nodes that join or are
# upgraded. Standard input: its configuration. $2: nodes; control-plane: without kubelet-config, and with the version that the cluster
# has. $3, $4: the digests of the settings of the control plane and of kubelet. Then the add-ons that are made anew with the version
# of the configuration: coredns kube-proxy.
# Needs: nodes/settings/kube-proxy nodes/settings/stored clients input
take_input "$1"
log=/run/mainstay/upload-config.log
what=all
if [ "$2" = control-plane ]; then
  what=kubeadm
  version=$(kubectl_here --request-timeout 20s -n kube-system get configmap kubeadm-config -o 'jsonpath={.data.ClusterConfiguration}' | sed -n 's/^kubernetesVersion: //p')
  [ -n "$version" ] || die "the ConfigMap kubeadm-config does not specify the Kubernetes version"
  sed -i "s/^kubernetesVersion: .*/kubernetesVersion: $version/" "$input"
fi
kubeadm_phase upload-config $what
if [ "$2" = control-plane ]; then remember_stored "control-plane=$3"; else remember_stored "control-plane=$3" "kubelet=$4"; fi
shift 4
[ $# -gt 0 ] || exit 0
for addon in "$@"; do
  kubeadm_phase addon "$addon"
  [ "$addon" != kube-proxy ] || hasten_kube_proxy
done
# until they begin to change they are called as well as before; what takes longer, the look at the whole waits for
for workload in daemonset/kube-proxy deployment/coredns; do
  kubectl_here -n kube-system rollout status $workload --timeout 50s > /dev/null 2>&1 || true
done
