# Inspects and removes the firewall's table.
# Needs: units
firewall_state=/run/mainstay/firewall
list_firewall() { timeout 10 nft list table inet mainstay-firewall 2>&1; }
# Prints how the rules in the kernel differ from those that were loaded last: "missing", "changed", "unknown" or nothing.
firewall_difference() {
  local live
  if live=$(list_firewall); then
    [ -f $firewall_state.listed ] && [ "$live" = "$(< $firewall_state.listed)" ] || echo changed
  elif [[ $live = Error:*'No such file'* ]]; then
    echo missing
  else
    echo unknown
  fi
}
report_firewall() {
  local difference
  [ -f /etc/mainstay/firewall.nft ] || return 0
  difference=$(firewall_difference)
  # The service may be loading new rules.
  if [ -n "$difference" ] && [ -e $firewall_state.lock ]; then
    difference=$({ flock -s -w 2 5 && firewall_difference || echo unknown; } 5< $firewall_state.lock)
  fi
  [ -z "$difference" ] || echo "hazard firewall-rules $difference"
}
remove_firewall() {
  local unit=mainstay-firewall.service
  [ -e /etc/systemd/system/$unit ] || [ -e /etc/mainstay/firewall.nft ] || return 0
  stop_units $unit
  nft delete table inet mainstay-firewall 2> /dev/null || ! list_firewall > /dev/null || die "the firewall rules cannot be deleted"
  rm -f $firewall_state.* /etc/mainstay/firewall{.nft,.sh,-ipv6-subnets,-peers} /etc/systemd/system/{*.wants/,}$unit
}
