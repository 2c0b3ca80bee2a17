# Removes the firewall from this host.
# Needs: network/firewall/table units
remove_firewall() {
  local unit=mainstay-firewall.service
  [ -e /etc/systemd/system/$unit ] || [ -e /etc/mainstay/firewall.nft ] || return 0
  stop_units $unit
  nft delete table inet mainstay-firewall 2> /dev/null || [ "$(firewall_difference)" = missing ] ||
    die "the firewall rules cannot be deleted"
  rm -f $firewall_state.* /etc/mainstay/firewall{.nft,.sh,-ipv6-subnets,-peers} /etc/systemd/system/{*.wants/,}$unit
}
