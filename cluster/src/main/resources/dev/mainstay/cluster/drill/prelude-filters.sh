# Functions for the scripts that inject a fault into a host and revert it.
# Prints the packet filter command for each IP family that nodes or pods use on this host.
packet_filters() {
  echo iptables
  [ ! -e /etc/mainstay/ipv6.sh ] || echo ip6tables
}
