# Removes the virtual IP from a master.
# Stops its service, which releases the address, and deletes its files. The unit file goes last, because it shows that something is left.
remove_virtual_ip() {
  local unit=mainstay-virtual-ip.service installed=/var/lib/mainstay/installed
  if [ -e /etc/systemd/system/$unit ]; then
    systemctl disable -q --now $unit
    systemctl reset-failed $unit 2> /dev/null || true
  fi
  [ ! -e $installed ] || sed -i "\\| ${tools%/*}/keepalived/|d" $installed
  rm -rf "${tools%/*}"/keepalived{,-*}
  rm -f /etc/mainstay/virtual-ip.{conf,sh} /etc/systemd/system/$unit
}
