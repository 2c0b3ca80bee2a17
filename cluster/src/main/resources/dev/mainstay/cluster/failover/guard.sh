# Prepares the Lease of node $2 for a drill or a reboot, or restores it. Neither counts as flapping, so the node's returns are forgotten.
#   forbid NODE SECONDS  forbids fencing for that long, and prints the deadline unless a later one is already set
#   allow NODE           fails if fencing is forbidden
#   restore NODE UNTIL   waits until the node has returned, and removes the deadline if it is still UNTIL
# Needs: clients
node=$2
# This master may be the one that has just rebooted.
lease() {
  until kubectl_here --request-timeout 10s -n kube-node-lease "$1" lease "$node" "${@:2}"; do
    [ $SECONDS -lt 60 ] || return 1
    sleep 1
  done
}
read_guard() {
  local fields
  fields=$(lease get -o 'jsonpath={.metadata.labels.failover\.mainstay\.dev/state},{.metadata.annotations.failover\.mainstay\.dev/no-fence-until}')
  IFS=, read -r state deadline <<< "$fields"
  [[ $deadline =~ ^[1-9][0-9]{9}$ ]] || deadline=0
}
changes=(failover.mainstay.dev/returns-)
read_guard
case $1 in
  forbid)
    wanted=$((EPOCHSECONDS + $3))
    if [ "$deadline" -lt $wanted ]; then
      changes+=("failover.mainstay.dev/no-fence-until=$wanted")
      echo $wanted
    fi
    ;;
  allow)
    [ "$deadline" -le "$EPOCHSECONDS" ] ||
      die "the annotation failover.mainstay.dev/no-fence-until on the node's Lease forbids fencing for another $((deadline - EPOCHSECONDS)) seconds"
    ;;
  restore)
    while [ "${state:-returned}" != returned ]; do
      [ $SECONDS -lt 120 ] || die "the masters still report $node as $state"
      sleep 2
      read_guard
    done
    [ "$deadline" != "$3" ] || changes+=(failover.mainstay.dev/no-fence-until-)
    ;;
esac
lease annotate --overwrite "${changes[@]}" > /dev/null
