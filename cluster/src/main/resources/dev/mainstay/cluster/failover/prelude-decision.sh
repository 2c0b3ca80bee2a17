# Decides whether a node is dead. These functions observe and change nothing. docs/design/node-failover.md explains the rules.
# Prints the lines of the nodes that this master suspects. $1: the timeout in milliseconds. Standard input has a line for each other node:
# "NAME ADDRESS PROBE SILENCE". PROBE is down if the node does not accept connections, and SILENCE is the age of its last packet.
suspects() {
  awk -v timeout="$1" '
    # Nodes that fail together reach the timeout a moment apart.
    $4 >= timeout - 300 {count++; silence[count] = $4; if ($3 == "down" && $4 >= timeout) line[count] = $0}
    END {
      nodes = NR + 1
      if (2 * count > nodes) exit
      limit = nodes < 6 ? 1 : nodes > 30 ? 10 : int(nodes / 3)
      for (one in line) {
        together = 0
        for (other = 1; other <= count && together <= limit; other++) together += (silence[one] - silence[other]) ^ 2 <= 30000 ^ 2
        if (together <= limit) print line[one]
      }
    }'
}
is_verdict() { [[ $1 = @(dead|shutdown|fenced|fence-failed) ]]; }
is_majority() { [ $((2 * $1)) -gt "$2" ]; }
# Sets $action to what this master does next about one node. Its arguments are NAME=VALUE:
#   state     the state on the node's Lease
#   outdated  1 if the node has renewed its Lease since that state was set
#   suspect   1 if this master suspects the node
#   voted     1 if this master has voted since the last renewal
#   others    how many other masters have done so
#   masters   how many masters the cluster has
#   renewing  1 if the node has renewed its Lease while this master suspected it
#   flaps     how often the node has returned recently
#   quiet     for how many seconds this master has seen a working API, but no renewal
#   overdue   1 if the node has been unreachable for evictAfter
decide() {
  local state='' outdated=0 suspect=0 voted=0 others=0 masters=0 renewing=0 flaps=0 quiet=0 overdue=0 "$@"
  if is_verdict "$state" && ((outdated)); then action=revert
  elif ((!suspect && voted)); then action=withdraw
  elif ((!suspect)); then action=none
  elif (((renewing || flaps >= 2) && quiet < 25)); then action=none
  elif ! is_verdict "$state" && is_majority $((others + 1)) "$masters"; then action=pronounce
  elif ((!voted)); then action=vote
  elif ! is_majority $((others + 1)) "$masters"; then action=none
  elif ((overdue && quiet >= 15)); then action=replace
  else action=isolate
  fi
}
