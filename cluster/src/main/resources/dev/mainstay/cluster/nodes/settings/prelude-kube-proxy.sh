# Validates and rolls out the kube-proxy configuration.
# Needs: clients images
# Lets a rolling update restart kube-proxy on 10% of the nodes in parallel, or on two nodes in a small cluster. The rules that kube-proxy
# has set up on a node stay in place during the restart. kubeadm's default is one node at a time, which takes minutes in a large cluster.
hasten_kube_proxy() {
  local nodes most=2
  nodes=$(kubectl_here --request-timeout 5s -n kube-system get daemonset kube-proxy -o 'jsonpath={.status.desiredNumberScheduled}') || return 0
  [ "$nodes" -le 20 ] || most='"10%"'
  kubectl_here --request-timeout 5s -n kube-system patch daemonset kube-proxy \
    -p "{\"spec\": {\"updateStrategy\": {\"rollingUpdate\": {\"maxUnavailable\": $most}}}}" > /dev/null || true
}
# Prints kube-proxy's error if it rejects its settings. $1: a kubeadm configuration that specifies the Kubernetes version and has those
# settings as its last document.
refused_by_kube_proxy() {
  local settings=/run/mainstay/kube-proxy.yaml
  tac "$1" | sed '/^---$/Q' | tac > $settings
  refusal_of "registry.k8s.io/kube-proxy:$(sed -n 's/^kubernetesVersion: //p' "$1" | tr -d "\"'")" kube-proxy --config $settings --write-config-to /dev/null
  rm -f $settings
}
