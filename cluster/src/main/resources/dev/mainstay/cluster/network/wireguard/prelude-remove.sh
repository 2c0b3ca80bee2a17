# Removes the WireGuard tunnel from this host.
# Needs: hosts/delivery/archives network/wireguard/mtu network/wireguard/routes units
remove_wireguard() {
  local family unit=mainstay-wireguard.service
  [ -e /etc/mainstay/wireguard.sh ] || [ -e /etc/systemd/system/$unit ] || return 0
  rm -f /etc/systemd/system/kubelet.service.d/30-mainstay-wireguard.conf
  stop_units $unit
  printf '%s inet mainstay-wireguard\n' table 'delete table' | nft -f - || die "the filter of the WireGuard tunnel cannot be deleted"
  for family in -4 -6; do
    delete_traffic_rules $family
    delete_rule $family "$probe_rule"
    ip $family route flush table $wireguard_table 2> /dev/null || true
  done
  ip link del $wireguard 2> /dev/null || true
  restore_mtus
  remove_archives wireguard
  rm -f $wireguard_state.* /run/wireguard/$wireguard.sock /etc/systemd/system/{*.wants/,}$unit /etc/mainstay/wireguard{.key,.env,-peers,.sh,-mode}
  systemctl daemon-reload
  systemctl reset-failed $unit 2> /dev/null || true
}
