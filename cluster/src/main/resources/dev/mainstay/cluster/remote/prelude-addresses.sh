# Reads the host's addresses and connections.
# Prints "LOCAL PEER" for each connection that matches the ss filter $1. Connections in TIME-WAIT are ignored.
connections() { ss -Htn state connected exclude time-wait "$1" | awk '{print $(NF - 1), $NF}'; }
# Whether address $1 is one of this host's own.
is_local() { local_addresses | grep -qxF "$1"; }
local_addresses() {
  local address
  ip -o address show | while read -r _ _ _ address _; do echo "${address%/*}"; done
}
# Whether the API lists $2 as an address of node $1. $3: the kubectl to use.
has_node_address() {
  local all
  all=$("$3" --request-timeout 3s get node "$1" -o 'jsonpath={.status.addresses[*].address}' 2> /dev/null) || return 1
  case " $all " in *" $2 "*) ;; *) return 1 ;; esac
}
