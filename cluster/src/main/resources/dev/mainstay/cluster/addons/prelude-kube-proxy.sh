# Validates and rolls out the kube-proxy configuration.
# Needs: clients images
# Lets pods of kube-proxy begin anew on a tenth of the nodes at once, or on two. What they have set up on a node stays meanwhile. kubeadm
# has one follow the other, which takes minutes where there are many.
hasten_kube_proxy() {
  local nodes most=2
  nodes=$(kubectl_here --request-timeout 5s -n kube-system get daemonset kube-proxy -o 'jsonpath={.status.desiredNumberScheduled}') || return 0
  [ "$nodes" -le 20 ] || most='"10%"'
  kubectl_here --request-timeout 5s -n kube-system patch daemonset kube-proxy \
    -p "{\"spec\": {\"updateStrategy\": {\"rollingUpdate\": {\"maxUnavailable\": $most}}}}" > /dev/null || true
}
# What kube-proxy says where it refuses its settings. $1: kubeadm's configuration, with the version, and with these as its last document.
refused_by_kube_proxy() {
  local settings=/run/mainstay/kube-proxy.yaml
  tac "$1" | sed '/^---$/Q' | tac > $settings
  refusal_of "registry.k8s.io/kube-proxy:$(sed -n 's/^kubernetesVersion: //p' "$1" | tr -d "\"'")" kube-proxy --config $settings --write-config-to /dev/null
  rm -f $settings
}
