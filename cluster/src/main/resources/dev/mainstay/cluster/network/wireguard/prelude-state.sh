# Inspects the WireGuard tunnel under flannel's VXLAN.
# Needs: texts time-limit
wireguard=flannel.wg wireguard_port=7447 wireguard_table=7447 wireguard_programs=${tools%/*}/wireguard/bin
wireguard_peers=/etc/mainstay/wireguard-peers wireguard_state=/run/mainstay/wireguard
wg() { "$wireguard_programs/wg" "$@"; }
# Sets $mode. A host that has lost the file must not send clear text.
read_wireguard_mode() {
  { read -r mode < /etc/mainstay/wireguard-mode; } 2> /dev/null || mode=require
}
# Sets $device to the private key, the public key and the port of the running tunnel. Sets $allowed and $handshakes by the peers' keys.
read_tunnel() {
  local - IFS=$'\t' lines line
  set -f
  device=()
  declare -gA allowed=() handshakes=()
  split_lines "$(wg show $wireguard dump 2> /dev/null || true)"
  for line in "${lines[@]}"; do
    # shellcheck disable=SC2086  # fields
    set -- $line
    if [ $# -lt 5 ]; then device=("$@"); else allowed[$1]=$4 handshakes[$1]=$5; fi
  done
}
# Prints what the service has configured in the kernel, without the private key, and without anything that changes by itself.
print_tunnel() (
  rules=$(with_time_limit 10 nft -t list table inet mainstay-wireguard) || true
  # Newer versions count the elements of a set in a comment.
  while [[ $rules =~ [[:blank:]]*'# count'[^$'\n']* ]]; do rules=${rules/"${BASH_REMATCH[0]}"/}; done
  echo "$rules"
  networks=''
  # shellcheck source=/dev/null
  . /etc/mainstay/wireguard.env || true
  for network in $networks; do
    if [[ $network = *:* ]]; then family=-6; else family=-4; fi
    printf '%s\n' "rule show priority "{47,48,32740,32741} "route show table $wireguard_table" | ip $family -force -batch - || true
  done
  echo "${device[1]:-} ${device[2]:-} ${#allowed[@]}"
  # wireguard-go lists its peers in a random order.
  if [ -f $wireguard_peers ]; then
    while read -r _ key _; do echo "${allowed[${key:--}]:-}"; done < $wireguard_peers
  else
    for key in "${!allowed[@]}"; do echo "$key ${allowed[$key]}"; done | sort
  fi
) 2>&1
list_wireguard() { read_tunnel && print_tunnel; }
is_wireguard_intact() { read_tunnel && [ -f $wireguard_state.listed ] && [ "$(print_tunnel)" = "$(< $wireguard_state.listed)" ]; }
