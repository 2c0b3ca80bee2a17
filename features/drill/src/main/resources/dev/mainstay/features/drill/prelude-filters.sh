# Functions for the scripts that inject a fault into a host and revert it.
# Prints the packet filter command for each IP family that nodes or pods use on this host.
packet_filters() {
  echo iptables
  [ ! -e /etc/mainstay/ipv6.sh ] || echo ip6tables
}
# Prints $1 and the other ports of sshd, which a fault must leave open. Ports on loopback are forwarded ones.
ssh_ports() {
  {
    echo "$1"
    awk 'NF {print $4}' <<< "${SSH_CONNECTION:-}"
    ss -Hltnp | awk '/"sshd"/ && $4 !~ /^(127\.|\[::1\])/ {n = split($4, at, ":"); print at[n]}'
  } | sort -un
}
