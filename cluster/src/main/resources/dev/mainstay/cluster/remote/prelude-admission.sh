# Finds out by server-side dry runs whether admission control rejects what an upgrade creates or updates. Each function prints the API
# server's message on one line if a webhook or a policy rejects the request, and nothing otherwise. It fails if the API does not respond.
# Needs: clients
# Runs the kubectl command $@. Other errors that the API server returns, such as NotFound, say nothing about admission.
rejection_of() {
  local said
  said=$("$@" --request-timeout 40s --dry-run=server 2>&1 > /dev/null) && return 0
  [[ $said = *'webhook "'* || ! $said =~ ^$|[Uu]nable\ to|refused|[Tt]imeout|timed\ out|deadline|EOF|TooManyRequests ]] || die "$said"
  grep -v '^Warning: ' <<< "$said" | tr '\n' ' ' |
    grep -E 'webhook "|[Pp]olicy .|PodSecurity|failed quota|usage per (Container|Pod)' |
    sed -E 's/^Error from server( \([A-Za-z]*\))?: //; s/error when creating "STDIN": //; s/^Internal error occurred: //; s/ *$//' | cut -c1-600 || true
}
# The mirror pod of this master's kube-apiserver, requested with the kubelet's credentials. $1: the node's full name.
mirror_pod_rejection() {
  local uid
  uid=$(kubectl_here --request-timeout 20s get node "$1" -o 'jsonpath={.metadata.uid}' --ignore-not-found) || return 1
  [ -n "$uid" ] || return 0
  kubectl patch --local -f /etc/kubernetes/manifests/kube-apiserver.yaml --type merge -o json -p '{"spec": {"nodeName": "'"$1"'"}, "metadata": {
      "name": "kube-apiserver-dry-run-'"$1"'", "annotations": {"kubernetes.io/config.mirror": "dry-run"},
      "ownerReferences": [{"apiVersion": "v1", "kind": "Node", "name": "'"$1"'", "uid": "'"$uid"'", "controller": true}]}}' 2> /dev/null |
    rejection_of kubectl --kubeconfig /etc/kubernetes/kubelet.conf create --validate=false -f -
}
# A pod from the template of workload $2 in namespace $1, requested as the controller $3 of kube-controller-manager.
workload_pod_rejection() {
  local template
  template=$(kubectl_here --request-timeout 20s -n "$1" get "$2" -o 'jsonpath={.spec.template.metadata.labels}{"\n"}{.spec.template.spec}' --ignore-not-found) || return 1
  [ -n "$template" ] || return 0
  printf '{"apiVersion": "v1", "kind": "Pod", "metadata": {"generateName": "%s-", "labels": %s}, "spec": %s}' "${2#*/}" "${template%%$'\n'*}" "${template#*$'\n'}" |
    rejection_of kubectl_here --as "system:serviceaccount:kube-system:$3" -n "$1" create --validate=false -f -
}
# An update of the object $2 in namespace $1.
update_rejection() { rejection_of kubectl_here -n "$1" annotate --overwrite "$2" mainstay.dev/dry-run=true; }
