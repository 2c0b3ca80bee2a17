# The conditions and the result of fencing the Node $node.
# Needs: failover/lease failover/taints
fence_directory=/etc/mainstay/fence
# Whether the verdict is current, and neither a new address nor a drill or a reboot explains it.
is_unexplained() { [[ $verdict = "$renewed" && $moved != "$renewed" && ${no_fence_until:-0} -le $EPOCHSECONDS ]]; }
may_fence() { [[ -e $fence_directory/script && $state = @(dead|fence-failed) ]] && is_unexplained; }
# Sets the state $1, unless the node has renewed its Lease since $2 or is already fenced.
record_fencing() { read_lease && [ "$renewed" = "$2" ] && { [ "$state $verdict" = "fenced $2" ] || update_lease "$1" "$prefix/verdict=$2"; }; }
# Frees the pods of a machine that is off. $1: its last renewal. $2: who has confirmed it.
mark_fenced() {
  retry_conflicts record_fencing fenced "$1" && retry_conflicts set_taints fenced || return
  # The masters may have reverted the verdict just before the taint was added.
  if read_lease && [ "$state" != fenced ]; then retry_conflicts set_taints "$state"; fi
  record_event Warning NodeFenced "$2 confirmed that the machine is off. Its stateful pods can move." || true
}
