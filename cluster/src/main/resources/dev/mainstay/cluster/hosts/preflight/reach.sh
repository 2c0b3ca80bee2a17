# Tries ports of other hosts, "tcp/10.0.0.1/6443/listens" each, all at once for at most three seconds. Says "unreached
# PROTOCOL/ADDRESS/PORT" for each that does not answer. Where it is not known that somebody listens ("tcp/10.0.0.1/6443/may"), a
# refusal is an answer.
# Says $1 if it answers.
try() {
  local protocol address port listens said round
  IFS=/ read -r protocol address port listens <<< "$1"
  if [ "$protocol" = udp ]; then
    exec 7<> "/dev/udp/$address/$port" || return
    # VMware NSX passes other datagrams on this port, but drops VXLAN. The headers: VXLAN, Ethernet, IPv4 and UDP.
    local packet='\x08\0\0\0\0\0\x01\0''\x02\0\0\0\0\x02\x02\0\0\0\0\x01\x08\0'
    packet+='\x45\0\0\x1c\0\0\0\0\x40\x11\xf6\xcd\xc0\0\x02\x01\xc0\0\x02\x02''\0\x09\0\x09\0\x08\0\0'
    # a lost packet is sent again by nobody else
    for round in 1 2 3; do
      printf %b "$packet" >&7
      read -r -t 0.9 -N 1 said <&7 && echo "$1" && return
    done
    return
  fi
  said=$({ exec 7<> "/dev/tcp/$address/$port"; } 2>&1) && echo "$1" && return
  case $said in
    *'Connection refused'*) [ "$listens" != may ] || echo "$1" ;;
    # a proxy resets connections of hosts that it does not know; what this host lacks says nothing of the way to the other
    *'reset by peer'* | *'Cannot assign'* | *'Too many open files'* | *'No buffer space'* | *'Cannot allocate'*) echo "$1" ;;
  esac
}
answered=$(timeout 3 bash -c "$(declare -f try)"'; for target; do try "$target" & done; wait' - "$@" < /dev/null 2> /dev/null) || true
printf '%s\n' "$@" | { grep -vxF "$answered" || true; } | sed 's|^\(.*\)/[a-z]*$|unreached \1|'
