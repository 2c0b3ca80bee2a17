# Removes the backup service and the tools for volumes from this host.
# Needs: hosts/delivery/archives units

# Deletes what the stopped service leaves behind.
forget_volume_backups() {
  rm -rf /var/lib/mainstay/restic
  remove_archives restic
  remove_unused_runtime volume-backup
}

# After remove_failover, this also deletes the Java runtime and the program that both features share.
remove_volume_tools() {
  stop_units mainstay-volume-backup.{timer,service} mainstay-volume-move.service
  rm -f /etc/systemd/system/{,*.wants/}mainstay-volume-backup.{timer,service} /etc/mainstay/volume-backup.{sh,env,pem}
  forget_volume_backups
  remove_archives rsync
}
