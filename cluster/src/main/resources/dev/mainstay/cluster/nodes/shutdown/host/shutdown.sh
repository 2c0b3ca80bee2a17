# Deletes this node's pods while the kubelet terminates them for a shutdown. The kubelet stops probing such a pod, but reports it as ready
# until its containers have exited, so Services would keep sending it requests. A deleted pod leaves its Services immediately, as in a
# drain. Only pods that a controller would replace anyway are deleted.
# Needs: node pods nodes/shutdown/state
set +e
# LIMIT:SECONDS for each group of pods, in the kubelet's order. The group's pods have a priority below LIMIT.
groups='@GROUPS@'

# Prints NAMESPACE|NAME|PRIORITY|PHASE|REASON|DELETED|CONTROLLER|APPLICATION for each pod.
list_own_pods() {
  as_node get pods -A --field-selector "spec.nodeName=$(identity node)@SUFFIX@" \
    -o 'jsonpath={range .items[*]}{.metadata.namespace}|{.metadata.name}|{.spec.priority}|{.status.phase}|{.status.reason}|{.metadata.deletionTimestamp}|{.metadata.ownerReferences[?(@.controller==true)].kind}|{.metadata.labels.app\.kubernetes\.io/name}{"\n"}{end}'
}
# Deletes those of the pods $2 whose priority is below $1. The built-in load balancer's speaker is deleted with the first group, because it
# would announce an address until the address's pod has exited.
delete_pods_below() {
  awk -F'|' -v limit="$1" '
    NF != 8 || $1 !~ /^[a-z0-9][a-z0-9-]*$/ || $2 !~ /^[a-z0-9][a-z0-9.-]*$/ {next}
    ($3 + 0 < limit || ($1 == "metallb-system" && $8 == "metallb-speaker")) && ($4 == "Running" || $5 == "Terminated") && $6 == "" &&
      $7 ~ /^(ReplicaSet|ReplicationController|StatefulSet|DaemonSet)$/ {names[$1] = names[$1] " " $2}
    END {for (space in names) print space names[space]}' <<< "$2" |
    xargs -r -L 1 -P 8 kubectl --kubeconfig /etc/kubernetes/kubelet.conf --request-timeout 5s delete pod --wait=false --ignore-not-found -n
}
# The masters do not fence a node that has shut down. Its Ready condition shows that for less than a minute.
mark_shutdown() { as_node annotate node "$(identity node)@SUFFIX@" --overwrite "failover.mainstay.dev/shutdown=$1" < /dev/null; }
follow_kubelet() {
  local group pods deadline
  for group in $groups; do
    deadline=$((SECONDS + ${group#*:}))
    while :; do
      if pods=$(list_own_pods); then
        delete_pods_below "${group%:*}" "$pods"
        awk -F'|' -v limit="${group%:*}" '$3 + 0 < limit && $4 == "Running" {found = 1} END {exit !found}' <<< "$pods" || break
      fi
      [ $SECONDS -lt $deadline ] || break
      sleep 0.3
    done
  done
}

until [ -S /run/dbus/system_bus_socket ]; do sleep 30; done
busctl monitor --match "type='signal',interface='org.freedesktop.login1.Manager',member='PrepareForShutdown'" | while read -r line; do
  [[ $line = *Member=PrepareForShutdown* ]] || continue
  # Any user can send the signal, so logind must confirm it. When Mainstay reboots a host, it has already stopped the kubelet.
  case $(query_logind get-property PreparingForShutdown) in
    'b true')
      mark_shutdown "$(< /proc/sys/kernel/random/boot_id)" &
      is_inhibitor_missing || follow_kubelet < /dev/null
      ;;
    'b false') mark_shutdown canceled ;;
  esac
done
