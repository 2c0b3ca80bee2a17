# Inspects the host's network. This also works on a host that is missing ip and ss, which it receives later with the host tools.
# Needs: addresses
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
