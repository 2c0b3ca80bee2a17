# What features do on a host when other features change its state.
# Needs: control-plane failover/remove hosts/remove-acme hosts/remove-autopilot network/virtualip/remove units hosts/remove-volume-backup hosts/remove-volume-cleanup
before_api_server_stops() { hand_over_virtual_ip; }
before_reset() {
  remove_autopilot
  remove_virtual_ip
  remove_acme
  remove_failover
  remove_volume_tools
  remove_volume_cleanup
}
# keepalived announces the virtual IP with ARP, which the firewall rules of a drill do not drop.
after_network_is_cut() { [ ! -d /run/mainstay-virtual-ip ] || stop_units mainstay-virtual-ip.service; }
after_network_is_back() { [ ! -e /etc/mainstay/virtual-ip.conf ] || systemctl start --no-block mainstay-virtual-ip.service || true; }
