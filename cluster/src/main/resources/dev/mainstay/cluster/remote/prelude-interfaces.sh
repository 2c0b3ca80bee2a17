# Lists the network interfaces once for all parts of a report.
# Sets $interfaces to one line for each address, and one for each VXLAN interface.
read_interfaces() {
  [ -v interfaces ] || interfaces=$(ip -o -d -force -batch - <<< $'address show\nlink show type vxlan' 2> /dev/null) || true
}
