# Inspects the host's network. This also works on a host that is missing ip and ss, which it receives later with the host tools.
# Needs: addresses interfaces report
# Prints the host's addresses, one per line.
all_addresses() {
  local address
  if command -v ip > /dev/null; then local_addresses; return; fi
  awk '/32 host LOCAL/ {print address} {address = $2}' /proc/net/fib_trie | sort -u
  # getent converts the IPv6 addresses to their short form.
  sed -E 's/ .*//; s/.{4}/&:/g; s/:$//' /proc/net/if_inet6 | while read -r address; do
    getent ahostsv6 "$address" | awk '{print $1; exit}'
  done
}
# Prints "ADDRESS SECOND" for each of the host's addresses. SECOND is the address of the other IP family on the same interface, which a
# dual-stack node uses, or "-" if there is none. Prints nothing on a host without the ip command.
second_addresses() {
  ip -o address show scope global 2> /dev/null | awk '
    {split($4, at, "/"); other[at[1]] = $2 " " ($3 == "inet" ? "inet6" : "inet")}
    !/temporary|deprecated|dadfailed/ && !(($2 " " $3) in first) {first[$2 " " $3] = at[1]}
    END {for (address in other) print address, (other[address] in first ? first[other[address]] : "-")}'
}
# Whether the host has a default route for IP version $1.
has_default_route() {
  if command -v ip > /dev/null; then
    ip "-$1" route show default 2> /dev/null | grep -q .
  elif [ "$1" = 4 ]; then
    awk '$8 == "00000000"' /proc/net/route | grep -q .
  else
    awk '$2 == "00" && $10 != "lo"' /proc/net/ipv6_route 2> /dev/null | grep -q .
  fi
}
# Prints "PORT PROGRAM" for each listening TCP port. PROGRAM is "?" if it is unknown.
listeners() {
  local port
  if command -v ss > /dev/null; then
    ss -Hltnp | awk '{n = split($4, at, ":"); who = $6; sub(/^users:\(\("/, "", who); sub(/".*/, "", who); print at[n] " " (who == "" ? "?" : who)}'
  else
    for port in $(cat /proc/net/tcp{,6} 2> /dev/null | awk '$4 == "0A" {sub(/.*:/, "", $2); print $2}'); do echo "$((16#$port)) ?"; done
  fi
}
# Whether a program may be listening on a port of the ingress. The kernel lists the listening sockets first.
may_listen_for_ingress() {
  local file text
  for file in /proc/net/tcp{,6}; do
    read_text $file 30000 || continue
    [[ ! $text =~ :(0050|01BB|280E)\ 0+:0000\ 0A ]] && [[ ${#text} != 30000 || ${text: -400} != *':0000 0A'* ]] || return 0
  done
  return 1
}
# Prints the host's own addresses, the gateways of its pods, and the MTU of the interface that carries flannel's traffic.
report_addresses() {
  local lines line address name virtual='' settled='' link='' deprecated='' ipv6=0
  { read -r virtual < /run/mainstay-virtual-ip/address; read -r settled < /etc/mainstay/address; } 2> /dev/null
  read_interfaces
  command -v ip > /dev/null || interfaces=$(all_addresses 2> /dev/null | sed 's|.*|0: - inet &/0|')
  split_lines "$interfaces"
  for line in "${lines[@]}"; do
    [[ $line =~ ^[0-9]+:\ ([^ ]+)\ +inet6?\ ([^ /]+) ]] || continue
    name=${BASH_REMATCH[1]} address=${BASH_REMATCH[2]}
    [ "$address" != "$settled" ] || link=${link:-$name}
    [[ $name != cni0 || $line != *' scope global '* || ! -f /run/flannel/subnet.env ]] || say pod-gateway "$address"
    [[ $address != *:* || $line != *' deprecated '* ]] || deprecated+=,$address
    case $address in "$virtual" | 127.* | ::1 | fe80:*) continue ;; *:*) ipv6=$((ipv6 + 1)) ;; esac
    say local-address "$address"
  done
  [ $ipv6 -lt 2 ] || [ -z "$deprecated" ] || say hazard "deprecated-addresses ${deprecated:1}"
  say_files /run/flannel/subnet.env
  # The backend host-gw has no tunnel.
  [ -f /run/flannel/subnet.env ] || link=''
  for name in /sys/class/net/flannel{.1,-v6.1}/lower_*/mtu "/sys/class/net/$link/mtu"; do
    ! { read -r line < "$name"; } 2> /dev/null || { say link-mtu "$line"; break; }
  done
}
