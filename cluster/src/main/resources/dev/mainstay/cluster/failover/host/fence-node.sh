# Runs the user's fence script. mainstay-node-failover starts this under a lock in etcd, so only one node is fenced at a time.
# Arguments: the Kubernetes name of the node, its address, the number of masters, and the deadline.
# With the fifth argument "overdue", a node that has announced its shutdown is also fenced.
# Needs: failover/decision failover/fencing node
node=$1 own=$(identity node) log=/var/lib/mainstay/log/fence.log
# The wait for the lock may have been long.
read_lease || exit 0
[ "$state ${5:-}" != 'shutdown overdue' ] || state=dead
may_fence && [[ " ${voters[*]} " = *" $own "* ]] && is_majority ${#voters[@]} "$3" || exit 0
last_renewal=$renewed status=0 interpreter=(bash)
give_up() {
  record_event Warning FencingFailed "$1" || true
  retry_conflicts record_fencing fence-failed "$last_renewal"
  exit
}
[ "$EPOCHSECONDS" -lt "$4" ] || give_up "The fence script could not start within five minutes, so stateful pods do not move."
[ "$(head -c 2 $fence_directory/script)" != '#!' ] || read -ra interpreter < <(head -n 1 $fence_directory/script | cut -c3-)
command=("$(command -v timeout)" -k 5s 60s "${interpreter[@]}" "$fence_directory/script" "${node%%.*}")
MAINSTAY_CLUSTER=$(identity cluster)
export MAINSTAY_CLUSTER MAINSTAY_NODE=${node%%.*} MAINSTAY_ADDRESS=$2
mkdir -p ${log%/*}
# The output may contain secrets.
install -m 600 /dev/null $log
# shellcheck disable=SC2016  # the inner shell expands it
bash -c '. "$0" && exec "$@"' $fence_directory/env "${command[@]}" < /dev/null > $log 2>&1 || status=$?
[ $status = 0 ] || give_up "The fence script exited with status $status, so stateful pods do not move. Read $log on $own."
mark_fenced "$last_renewal" "The fence script on $own"
