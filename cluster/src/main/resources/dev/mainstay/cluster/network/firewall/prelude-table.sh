# Inspects the firewall's table.
# Needs: time-limit
firewall_state=/run/mainstay/firewall
list_firewall() { with_time_limit 10 nft list table inet mainstay-firewall 2>&1; }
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
