# Announces a shutdown to the masters, which do not fence a node that has shut down. With the argument "stop", systemd runs it once more.
#
# It also deletes this node's pods while the kubelet terminates them. The kubelet stops probing such a pod, but reports it as ready until
# its containers have exited, so Services would keep sending it requests. A deleted pod leaves its Services immediately, as in a drain.
# Only pods that a controller would replace anyway are deleted.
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

mark=failover.mainstay.dev/shutdown
# Exists if logind has already given this shutdown time for the mark.
delayed=/run/mainstay-shutdown-delayed
# Sets the mark if $1 is "b true", and otherwise removes it. The Ready condition shows a shutdown for less than a minute.
write_mark() {
  # kubectl's own timeout is for each request, and it repeats them.
  local kubectl=(timeout 8 kubectl --kubeconfig /etc/kubernetes/kubelet.conf --request-timeout 5s)
  local change=(annotate node "$(identity node)@SUFFIX@" --overwrite "$mark-") output
  [ "$1" != 'b true' ] || change[-1]=$mark=$(< /proc/sys/kernel/random/boot_id)
  # On a master whose own API server is down, the proxy forwards to another one.
  output=$("${kubectl[@]}" "${change[@]}" 2>&1) || output=$("${kubectl[@]}" "${change[@]}" --server https://127.0.0.1:7443 2>&1) && return
  # A host that has not joined, or whose Node was deleted, has nothing to mark.
  [[ $output != *@('(NotFound)'|'kubelet.conf: no such file')* ]] || return 0
  [ -n "${has_logged:-}" ] || echo "cannot update the annotation $mark: $output" >&2
  has_logged=1
  return 1
}
# Any user can send logind's signal, so only logind's answer counts. Prints $1 if there is none.
is_shutting_down() { query_logind get-property PreparingForShutdown 2> /dev/null || echo "$1"; }
# Retries until the mark matches logind's state, which was $1. It checks the state after each write, so several may run in parallel.
update_mark() {
  local state=$1 written='' now
  while now=$(is_shutting_down "$state"); [ "$now" != "$written" ]; do
    state=$now written=''
    if write_mark "$state"; then written=$state
    elif [ "$state" != 'b true' ]; then sleep 10
    # Mainstay's own reboot has forbidden fencing, and may have stopped the only API server.
    elif [ -e /run/mainstay/reboots ]; then return
    else sleep 1
    fi
  done
}
# Delays a shutdown until every process has closed the descriptor $lock, or for as long as logind allows. The kubelet's lock is not
# enough: the kubelet may be down, or finish first.
take_lock() {
  exec {lock}> >(
    exec > /dev/null 2>&1
    until systemd-inhibit --what=shutdown --mode=delay --who=mainstay --why='Tell the masters about the shutdown' cat; do sleep 5; done
  )
}
release_lock() {
  [ -z "${lock:-}" ] || exec {lock}>&-
  lock=''
}
follow_logind() {
  local line
  take_lock
  # The mark of an earlier boot would keep a node that crashes now from being fenced. Each job holds the lock until it has finished.
  update_mark 'b false' < /dev/null &
  while read -r line; do
    [[ $line = *Member=PrepareForShutdown* ]] || continue
    case $(is_shutting_down '') in
      'b true')
        touch $delayed
        update_mark 'b true' < /dev/null &
        release_lock
        # When Mainstay reboots a host, it has already stopped the kubelet.
        is_inhibitor_missing || follow_kubelet < /dev/null
        ;;
      'b false')
        rm -f $delayed
        [ -n "$lock" ] || take_lock
        update_mark 'b false' < /dev/null &
        ;;
    esac
  done
}

if [ "${1:-}" = stop ]; then
  # Some ways to shut down bypass logind, such as "reboot" before systemd 251.
  [ "$(systemctl is-system-running)" = stopping ] || exit 0
  if [ -e $delayed ] || [ -e /run/mainstay/reboots ]; then
    write_mark 'b true'
    exit 0
  fi
  # The unit's own timeout is short, so that a restart of the service is quick.
  systemd-notify EXTEND_TIMEOUT_USEC=30000000
  until write_mark 'b true' || [ $SECONDS -ge 25 ]; do sleep 1; done
  exit 0
fi
until [ -S /run/dbus/system_bus_socket ]; do
  [ -n "${is_cleared:-}" ] || { write_mark 'b false' && is_cleared=1; }
  sleep 30
done
busctl monitor --match "type='signal',interface='org.freedesktop.login1.Manager',member='PrepareForShutdown'" | follow_logind
