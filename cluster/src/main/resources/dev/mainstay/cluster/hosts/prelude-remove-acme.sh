# Removes the agent for the certificates of the ingress from this host.
# Needs: hosts/delivery/archives units

remove_acme() {
  stop_units mainstay-acme.{timer,service}
  rm -f /etc/systemd/system/{,*.wants/}mainstay-acme.{timer,service} /etc/mainstay/acme.sh
  remove_archives lego
}
