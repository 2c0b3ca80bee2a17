# Decides whether a node is dead. These functions observe and change nothing. docs/design/node-failover.md explains the rules.
# Finds the nodes that this master suspects. Standard input has a line for each other node: "NAME ADDRESS PROBE SILENCE". PROBE is down if
# the node does not accept connections, and SILENCE is the age of its last packet. $1: the timeout in milliseconds.
# Prints the line of a suspect followed by "few", and that of a node in a mass failure followed by "many". $2: the names of the nodes that
# were in one before. They stay in it until they are heard, because they may be the last to boot.
suspects() {
  awk -v timeout="$1" -v earlier=" ${2:-} " '
    # Nodes that fail together reach the timeout a moment apart.
    $4 >= timeout - 300 {count++; silence[count] = $4; line[count] = $0}
    END {
      nodes = NR + 1
      limit = nodes < 6 ? 1 : nodes > 30 ? 10 : int(nodes / 3)
      for (one = 1; one <= count; one++) {
        $0 = line[one]
        together = 0
        for (other = 1; other <= count && together <= limit; other++) together += ($4 - silence[other]) ^ 2 <= 30000 ^ 2
        if (together > limit || 2 * count > nodes || index(earlier, " " $1 " ")) print $0, "many"
        else if ($3 == "down" && $4 >= timeout) print $0, "few"
      }
    }'
}
is_verdict() { [[ $1 = @(dead|shutdown|fenced|fence-failed) ]]; }
# A single master cannot tell a dead node from a broken link.
is_majority() { [ "$1" -gt 1 ] && [ $((2 * $1)) -gt "$2" ]; }
# $1: the state of the node. $2: the seconds until the deadline. $3: the seconds since this master last tried.
# A first attempt that is too late only reports that.
is_time_to_fence() { [[ $1 = dead || ($2 -gt 0 && $3 -ge 60) ]]; }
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
