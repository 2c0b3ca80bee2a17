# Stores the list of the tunnel's peers.
# Needs: files network/wireguard/state
# Stores the list $1. With $2 = newer, it does so only if the list is newer than this host's, because a restore of etcd brings old lists back.
store_peers() (
  flock -w 30 5 || die "another process has been configuring the WireGuard tunnel for 30 seconds"
  own=0
  { read -r _ own < $wireguard_peers; } 2> /dev/null || true
  [[ $1 =~ ^generation\ ([0-9]{1,18})($'\n'|$) ]] || die "the list of the WireGuard peers is invalid"
  [ "${2:-}" != newer ] || [ "${BASH_REMATCH[1]}" -gt "$own" ] || exit 0
  remember wireguard-peers "$1"
) 5>> $wireguard_state.lock
