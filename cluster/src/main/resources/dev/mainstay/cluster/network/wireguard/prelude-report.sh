# Reports what TunnelState reads.
# Needs: interfaces network/wireguard/state
# Prints this host's public key, and the addresses from which flannel sends. Sets $key to the former.
report_wireguard_identity() {
  local private='' lines line
  { read -r private < /etc/mainstay/wireguard.key; } 2> /dev/null || true
  key=''
  if [ "$private" = "${device[0]:-}" ]; then key=${device[1]:-}; else key=$(wg pubkey 2> /dev/null < /etc/mainstay/wireguard.key) || true; fi
  echo "wireguard-key $key"
  read_interfaces
  split_lines "$interfaces"
  for line in "${lines[@]}"; do
    [[ ! $line =~ ^[0-9]+:\ flannel.*\ vxlan\ .*\ local\ ([0-9a-f.:]+) ]] || echo "flannel-address ${BASH_REMATCH[1]}"
  done
}
report_wireguard() {
  local mode key name peer addresses
  # If only the script counted, an encrypted cluster could look like one that sends clear text.
  [ -f /etc/mainstay/wireguard.sh ] || [ -f /etc/systemd/system/mainstay-wireguard.service ] || return 0
  read_wireguard_mode
  echo "wireguard-mode $mode"
  # The service may be loading a change.
  is_wireguard_intact || { flock -s -w 2 5 && is_wireguard_intact; } 5< $wireguard_state.lock || echo "wireguard-down 1"
  report_wireguard_identity
  [ -f $wireguard_peers ] || return 0
  {
    read -r _ name && echo "wireguard-generation $name"
    while read -r name peer addresses; do
      [ "$peer" != "$key" ] || echo "wireguard-entry $name $peer $addresses"
      # With a keepalive, a handshake follows the last one within three minutes.
      [ "${handshakes[${peer:--}]:-$EPOCHSECONDS}" -ge $((EPOCHSECONDS - 180)) ] || echo "wireguard-silent $name"
    done
  } < $wireguard_peers
} 2> /dev/null
