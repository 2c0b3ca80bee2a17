# Gives the tunnel the list of peers on standard input. It does not wait for the host's other steps, which may take minutes.
# Needs: input network/wireguard/load network/wireguard/peers
take_input "$1"
# A node that leaves may have been reset by now.
[ -f /etc/mainstay/wireguard.sh ] || exit 0
store_peers "$(< "$input")"
load_wireguard
