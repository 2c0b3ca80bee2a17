# Checks whether the pod status in the API matches what runs on this node now.
# Runs kubectl with the credentials of this node.
as_node() { kubectl --kubeconfig /etc/kubernetes/kubelet.conf --request-timeout 5s "$@"; }
# Whether a container on this node is still being created, or is not running although the API reports it as running. $1: the node's name.
pods_are_outdated() {
  local states running state id waits
  states=$(as_node get pods -A --field-selector "spec.nodeName=$1" \
    -o 'jsonpath={range .items[*].status.containerStatuses[*]}{.state.running.startedAt}|{.containerID}|{.state.waiting.reason}{"\n"}{end}' 2> /dev/null) || return 0
  running=$(crictl ps -q --no-trunc 2> /dev/null) || return 0
  while IFS='|' read -r state id waits; do
    case $waits in ContainerCreating | PodInitializing) return 0 ;; esac
    [ -z "$state" ] || grep -qxF "${id##*/}" <<< "$running" || return 0
  done <<< "$states"
  return 1
}
