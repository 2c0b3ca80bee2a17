# Prints "pod APP NODE PHASE" when a pod in namespace $1 changes, and "lease STATE" when the Lease of node $2 changes.
# Needs: clients drill/nodedown/session
keep_watching() {
  while :; do
    kubectl_here get --watch "$@"
    sleep 1
  done
}
watch_both() {
  keep_watching -n "$1" pods -o 'jsonpath=pod {.metadata.labels.app} {.spec.nodeName} {.status.phase}{"\n"}' | grep --line-buffered . &
  keep_watching -n kube-node-lease lease "$2" -o 'jsonpath=lease {.metadata.labels.failover\.mainstay\.dev/state}{"\n"}' | grep --line-buffered .
}
while_connected bash -c "$(declare -f kubectl_here keep_watching watch_both)"'; watch_both "$@"' watch "$@"
