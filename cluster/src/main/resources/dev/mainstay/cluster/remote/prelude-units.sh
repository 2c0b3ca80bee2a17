# Stops systemd units.
# Stops the units one by one, because some may not exist. In that case systemd 262 stops none of the units in a single command.
stop_units() {
  local unit
  for unit; do systemctl stop "$unit" 2> /dev/null || true; done
}
