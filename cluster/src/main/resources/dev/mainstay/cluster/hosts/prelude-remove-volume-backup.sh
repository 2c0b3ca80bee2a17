# Removes the backup service and the tools for volumes from this host.
# Needs: hosts/delivery/archives leftovers units

# Deletes what the stopped service leaves behind.
forget_volume_backups() {
  local link
  for link in /var/lib/mainstay/restic/copies/*; do
    case $(readlink "$link") in /*/.backup/?*) rm -rf --one-file-system "$(readlink "$link")" ;; esac
  done
  rm -rf /var/lib/mainstay/restic
  forget_metrics mainstay-volume-backup
  remove_archives restic
  remove_unused_runtime volume-backup
}

# After remove_failover, this also deletes the Java runtime and the program that both features share.
remove_volume_tools() {
  stop_units mainstay-volume-backup.{timer,service} mainstay-volume-move.service
  rm -f /etc/systemd/system/{,*.wants/}mainstay-volume-backup.{timer,service} /etc/mainstay/volume-backup.{sh,env,pem} /etc/mainstay/backup-identity
  forget_volume_backups
  remove_archives rsync
}
