# Prints what this node and its cluster know of themselves, KEY BASE64 a line: node (node.json), hosts, description (the
# ConfigMap's data). Changes nothing.
# Needs: clients failed-reads
set +e
stop_on_failed_reads
say() { printf '%s %s\n' "$1" "$(base64 -w0)"; }
[ ! -f /etc/mainstay/node.json ] || say node < /etc/mainstay/node.json
say hosts < /etc/hosts
if [ -f /etc/kubernetes/admin.conf ]; then
  # this master's own API, or that of any other one
  { kubectl_here --request-timeout 5s -n kube-system get configmap mainstay -o json 2> /dev/null ||
    kubectl --kubeconfig /etc/kubernetes/admin.conf --request-timeout 5s -n kube-system get configmap mainstay -o json; } | say description
fi
echo end
