# Measures the largest IP packet that reaches another host. A path that drops large packets without an ICMP error passes every small
# probe, and then stalls TLS handshakes and transfers.
# Whether this host's packets for flannel's port can go only through the WireGuard tunnel.
requires_wireguard() { [ -e /etc/mainstay/wireguard.sh ] && [ ! -e /etc/mainstay/wireguard-mode ]; }
# Sends an IP packet of $3 bytes to address $2, and succeeds if it gets a response. $1: "udp" for the echo of listen.sh, or "tcp" for
# kube-proxy's health port, which responds once it has the whole request. $patience, if set, is the time to wait for the response.
# Prints "connected $2" once a connection is established.
send_packet() {
  local payload=$(($3 - 28)) port=8472 padding timestamps
  case $2 in *:*) payload=$((payload - 20)) ;; esac
  ! requires_wireguard || port=7447
  if [ "$1" = tcp ]; then
    port=10256 payload=$((payload - 12))
    read -r timestamps < /proc/sys/net/ipv4/tcp_timestamps
    [ "$timestamps" = 0 ] || payload=$((payload - 12))
  fi
  printf -v padding '%0*d' $((payload - 32)) 0
  exec 7<> "/dev/$1/$2/$port" || return
  echo "connected $2"
  # dd writes it in one piece, which bash does not.
  dd bs="$payload" count=1 iflag=fullblock status=none >&7 <<< $'GET /healthz HTTP/1.0\r\n'"Pad: $padding"$'\r\n\r' &&
    read -r -t "${patience:-1}" -N 1 _ <&7
}
# Runs the commands $1, which may call send_packet, for at most a second. The other arguments are theirs.
within_a_second() { patience=${patience:-1} timeout 1 bash -c "$(declare -f requires_wireguard send_packet); $1" - "${@:2}" 2> /dev/null; }
# Whether a packet passes within a second. The arguments are those of send_packet.
packet_passes() { within_a_second 'send_packet "$@"' "$@" > /dev/null; }
# Prints the size of the largest packet that reaches address $2 by protocol $1, if it is less than $3. Prints nothing if $3 bytes pass,
# or if not even a small packet does: that is a closed port or a host that is down.
path_limit() {
  local passes=500 fails=$3 step size passed began patience=1
  ! packet_passes "$@" || return 0
  began=${EPOCHREALTIME/./}
  packet_passes "$1" "$2" $passes || return 0
  # Every round waits for packets that are lost. The small probe shows how long a response can take.
  patience=$((200 + 2 * (${EPOCHREALTIME/./} - began) / 1000))
  patience=0.$((patience < 999 ? patience : 999))
  while [ $((fails - passes)) -gt 1 ]; do
    step=$(((fails - passes + 11) / 12))
    # The full size is tried in every round: it passes once the kernel has learned the path's MTU from an ICMP error.
    passed=$(for size in $(seq $((passes + step)) $step $((fails - 1))) "$3"; do { ! packet_passes "$1" "$2" "$size" || echo "$size"; } & done | sort -n | tail -n 1)
    [ "$passed" != "$3" ] || return 0
    passes=${passed:-$passes}
    fails=$((passes + step < fails ? passes + step : fails))
    # On a busy host, a response may have missed the short timeout.
    if [ $((fails - passes)) = 1 ] && patience=1 packet_passes "$1" "$2" $fails; then
      [ $fails != "$3" ] || return 0
      passes=$fails fails=$3
    fi
  done
  # A host that went down during the search fails every size.
  packet_passes "$1" "$2" "$passes" || return 0
  echo "$passes"
}
# Sets $tunnel, $tunnel_mtu and $overhead for flannel's interface, and fails if the host has none.
find_tunnel() {
  tunnel=flannel.1 family=4 overhead=50
  [ -e /sys/class/net/$tunnel ] || tunnel=flannel-v6.1 family=6 overhead=70
  # shellcheck disable=SC1091,SC2154  # the file sets wireguard_overhead
  ! requires_wireguard || overhead=$((overhead + $(. /etc/mainstay/wireguard.env && echo "$wireguard_overhead")))
  [ -e /sys/class/net/$tunnel ] && read -r tunnel_mtu < /sys/class/net/$tunnel/mtu
}
# Prints the tunnel addresses of at most $1 other nodes, from a random one on. Each is the first address of that node's pod network.
tunnel_peers() {
  local route routes peers=() IFS=$'\n' i
  routes=$(ip -$family route show dev $tunnel 2> /dev/null) || true
  for route in $routes; do [[ $route != */*' via '* ]] || peers+=("${route%%/*}"); done
  for ((i = 0, route = RANDOM; i < $1 && i < ${#peers[@]}; i++)); do echo "${peers[(route + i) % ${#peers[@]}]}"; done
}
# Prints "path-limit ADDRESS PASSES EXPECTED" for each of the tunnel addresses $@ that full-size packets do not reach. The sizes include
# the tunnel's headers.
tunnel_limits() {
  local peer
  for peer; do
    { passes=$(path_limit tcp "$peer" "$tunnel_mtu"); [ -z "$passes" ] || echo "path-limit $peer $((passes + overhead)) $((tunnel_mtu + overhead))"; } &
  done
  wait
}
