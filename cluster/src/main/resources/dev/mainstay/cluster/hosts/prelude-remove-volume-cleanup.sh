# Removes the cleanup service from this host. The volumes stay.
# Needs: units hosts/volume-records

# A later cluster on this host must not take the volumes for its own.
remove_volume_cleanup() {
  local parent
  stop_units mainstay-volume-cleanup.{timer,service}
  [ ! -e /etc/mainstay/volume-cleanup.sh ] || volume_parents | while IFS= read -r parent; do claim_new_directories "$parent"; done
  rm -f /etc/systemd/system/{,*.wants/}mainstay-volume-cleanup.{timer,service} /etc/mainstay/volume-cleanup.sh
}
