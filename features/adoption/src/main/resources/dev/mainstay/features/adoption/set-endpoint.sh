# Points kubeadm's ConfigMaps and kube-proxy to the local proxies. Standard input: kubeadm's configuration. $2: the URL of the endpoint.
# Needs: nodes/settings/stored kubeadm/endpoint kubeadm/plain clients files input step-lock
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
kubeadm_phase upload-config all
use_endpoint
