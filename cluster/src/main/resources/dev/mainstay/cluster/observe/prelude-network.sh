# What a host's network is like, also before it has ip and ss: where it lacks them they come with the host tools.
# Needs: addresses
# Its addresses, one a line.
all_addresses() {
  local address
  if command -v ip > /dev/null; then local_addresses; return; fi
  awk '/32 host LOCAL/ {print address} {address = $2}' /proc/net/fib_trie | sort -u
  # getent writes them in their short form
  sed -E 's/ .*//; s/.{4}/&:/g; s/:$//' /proc/net/if_inet6 | while read -r address; do
    getent ahostsv6 "$address" | awk '{print $1; exit}'
  done
}
# ADDRESS SECOND for each of its addresses: that of the other IP family on the same interface, which a node with both takes; - where there
# is none. Nothing on a host without ip.
second_addresses() {
  ip -o address show scope global 2> /dev/null | awk '
    {split($4, at, "/"); other[at[1]] = $2 " " ($3 == "inet" ? "inet6" : "inet")}
    !/temporary|deprecated|dadfailed/ && !(($2 " " $3) in first) {first[$2 " " $3] = at[1]}
    END {for (address in other) print address, (other[address] in first ? first[other[address]] : "-")}'
}
# Whether it has a default route for IP version $1.
has_default_route() {
  if command -v ip > /dev/null; then
    ip "-$1" route show default 2> /dev/null | grep -q .
  elif [ "$1" = 4 ]; then
    awk '$8 == "00000000"' /proc/net/route | grep -q .
  else
    awk '$2 == "00" && $10 != "lo"' /proc/net/ipv6_route 2> /dev/null | grep -q .
  fi
}
# PORT PROGRAM for each TCP port that is listened on; ? for a program that is not known.
listeners() {
  local port
  if command -v ss > /dev/null; then
    ss -Hltnp | awk '{n = split($4, at, ":"); who = $6; sub(/^users:\(\("/, "", who); sub(/".*/, "", who); print at[n] " " (who == "" ? "?" : who)}'
  else
    for port in $(cat /proc/net/tcp{,6} 2> /dev/null | awk '$4 == "0A" {sub(/.*:/, "", $2); print $2}'); do echo "$((16#$port)) ?"; done
  fi
}
