# Runs the steps of the backup script on this node.
backup_agent() {
  [ -e /etc/mainstay/volume-backup.env ] || fail volume-backups-not-installed "this node has no backup service"
  bash /etc/mainstay/volume-backup.sh "$@"
}
