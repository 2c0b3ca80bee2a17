# Stops systemd units.
# Stops units, of which some may not be there: systemd 262 then stops none of several.
stop_units() {
  local unit
  for unit; do systemctl stop "$unit" 2> /dev/null || true; done
}
