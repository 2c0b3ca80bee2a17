# Inspects the WireGuard tunnel under flannel's VXLAN.
wireguard=flannel.wg wireguard_port=7447 wireguard_table=7447 wireguard_programs=${tools%/*}/wireguard/bin
wireguard_peers=/etc/mainstay/wireguard-peers wireguard_state=/run/mainstay/wireguard
wg() { "$wireguard_programs/wg" "$@"; }
# Sets $mode. A host that has lost the file must not send clear text.
read_wireguard_mode() {
  { read -r mode < /etc/mainstay/wireguard-mode; } 2> /dev/null || mode=require
}
# Prints what the service has configured in the kernel, without the private key, and without anything that changes by itself.
list_wireguard() {
  local family
  # Newer versions count the elements of a set in a comment.
  timeout 10 nft -t list table inet mainstay-wireguard | sed 's/[[:space:]]*# count.*//'
  # A kernel may lack IPv6.
  for family in -4 -6; do
    printf '%s\n' "rule show priority "{47,48,32740,32741} "route show table $wireguard_table" | ip $family -force -batch - || true
  done
  wg show $wireguard dump | awk 'NR == 1 {print $2, $3} NR > 1 {print $1, $4 | "sort"}'
} 2>&1
is_wireguard_intact() { [ -f $wireguard_state.listed ] && [ "$(list_wireguard)" = "$(< $wireguard_state.listed)" ]; }
# Prints this host's public key, and the addresses from which flannel sends.
report_wireguard_identity() {
  [ ! -s /etc/mainstay/wireguard.key ] || key=$(wg pubkey 2> /dev/null < /etc/mainstay/wireguard.key) || true
  echo "wireguard-key ${key:-}"
  ip -o -d link show type vxlan | sed -n 's/^[0-9]*: flannel[^ ]* .* local \([0-9a-f.:]*\) .*/flannel-address \1/p'
}
# Prints what TunnelState reads.
report_wireguard() {
  local mode key=''
  # If only the script counted, an encrypted cluster could look like one that sends clear text.
  [ -f /etc/mainstay/wireguard.sh ] || [ -f /etc/systemd/system/mainstay-wireguard.service ] || return 0
  read_wireguard_mode
  echo "wireguard-mode $mode"
  report_wireguard_identity
  # The service may be loading a change.
  is_wireguard_intact || { flock -s -w 2 5 && is_wireguard_intact; } 2> /dev/null 5< $wireguard_state.lock || echo "wireguard-down 1"
  # With a keepalive, a handshake follows the last one within three minutes.
  [ ! -f $wireguard_peers ] || wg show $wireguard latest-handshakes 2> /dev/null | awk -v own="$key" -v since=$((EPOCHSECONDS - 180)) '
    FILENAME == "-" {if ($2 < since) silent[$1]; next}
    FNR == 1 {print "wireguard-generation " $2; next}
    $2 == own {print "wireguard-entry " $0}
    $2 in silent {print "wireguard-silent " $1}' - $wireguard_peers
} 2> /dev/null
