# Sends full-size packets to other hosts. Changes nothing. $1: this host's address. $2: network.mtu, or "-". The other arguments are
# targets: udp/ADDRESS or tcp/ADDRESS as packet_passes takes them, or "tunnel". Prints "link-mtu BYTES" of this host's interface, and
# "path-limit ADDRESS PASSES EXPECTED" for each target that only smaller packets reach.
# Needs: mtu
set +e
device=$(ip -o address show 2> /dev/null | awk -v address="$1" 'index($4, address "/") == 1 {print $2; exit}')
# behind NAT, or on a host without ip
[ -n "$device" ] || device=$(awk '$2 == "00000000" {print $1; exit}' /proc/net/route)
link=$(cat "/sys/class/net/$device/mtu" 2> /dev/null) || exit 0
echo "link-mtu $link"
size=$link
[ "$2" = - ] || size=$(($2 < link ? $2 : link))
shift 2
for target; do
  if [ "$target" = tunnel ]; then
    # shellcheck disable=SC2046  # words
    find_tunnel && tunnel_limits $(tunnel_peers 4) &
  else
    { passes=$(path_limit "${target%/*}" "${target#*/}" "$size"); [ -z "$passes" ] || echo "path-limit ${target#*/} $passes $size"; } &
  fi
done
wait
