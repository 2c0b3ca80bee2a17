# Removes the virtual IP from a master.
# Needs: hosts/delivery/archives
# Stops its service, which releases the address, and deletes its files. The unit file goes last, because it shows that something is left.
remove_virtual_ip() {
  local unit=mainstay-virtual-ip.service
  if [ -e /etc/systemd/system/$unit ]; then
    systemctl disable -q --now $unit
    systemctl reset-failed $unit 2> /dev/null || true
  fi
  remove_archives keepalived
  rm -f /etc/mainstay/virtual-ip.{conf,sh} /etc/systemd/system/$unit
}
