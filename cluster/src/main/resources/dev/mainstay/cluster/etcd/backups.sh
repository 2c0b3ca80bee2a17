# Prints the cluster's ID, and then the verified etcd backups on this master as PATH, a tab and the metadata. Besides scheduled backups,
# these are those of former masters, and the snapshots that Mainstay saved before upgrades and other changes.
# Needs: failed-reads node
stop_on_failed_reads
identity clusterId
for metadata in /var/lib/mainstay/etcd-backups/{,inherited/}*.db{,.age}.json /var/lib/mainstay/backup/etcd-*/before.db.json; do
  backup=${metadata%.json}
  if [ -f "$backup" ]; then printf '%s\t%s\n' "$backup" "$(tr -d '\n' < "$metadata")"; fi
done
