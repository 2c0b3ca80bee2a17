# Prepares the Lease of node $2 for a drill or a reboot, or restores it. Neither counts as flapping, so the node's returns are forgotten.
#   forbid NODE SECONDS  forbids fencing for that long, and prints that deadline
#   allow NODE           fails if fencing is forbidden
#   restore NODE UNTIL   waits until the node has returned, and removes the deadline if it is still UNTIL, or if UNTIL is "any"
# Needs: failover/lease
node=$2
# A cluster with the host tools of an earlier release has no fast failover.
[ -x /usr/local/lib/mainstay/tools/libexec/curl ] || [ -e /etc/mainstay/node-failover.sh ] || exit 0
wanted=''
change_lease() {
  read_lease || return
  local deadline=$no_fence_until
  case $1 in
    forbid)
      : "${wanted:=$((EPOCHSECONDS + $3))}"
      [ "${deadline:-0}" -gt "$wanted" ] || deadline=$wanted
      ;;
    allow)
      [ "${deadline:-0}" -le "$EPOCHSECONDS" ] ||
        die "the annotation $prefix/no-fence-until on the node's Lease forbids fencing for another $((deadline - EPOCHSECONDS)) seconds"
      ;;
    restore)
      ! is_verdict "$state" || return 1
      [[ $3 != any && $3 != "$deadline" ]] || deadline=''
      ;;
  esac
  update_lease "$state" "$prefix/returns=" "$prefix/no-fence-until=$deadline"
}
# This master may be the one that has just rebooted.
until change_lease "$@"; do
  if [ $SECONDS -ge 120 ]; then
    [ "$http_status" != 200 ] || die "the masters still report $node as $state"
    die "cannot change the Lease of $node (HTTP status $http_status)"
  fi
  sleep 1
done
echo "$wanted"
