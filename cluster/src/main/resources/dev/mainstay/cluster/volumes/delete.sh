# Deletes the directories $@, which no volume refers to.
# Needs: units volumes/transfer
stop_units mainstay-volume-move.service
wait_for_earlier_copy
for directory; do
  [ -z "$(find_mount "$directory")" ] || die "$directory is still mounted, so it was not deleted"
  delete_tree "$directory.partial"
  delete_tree "$directory"
  # An older backup of etcd has the provisioner's volume, whose directory the kubelet would create empty. A file prevents that.
  if [[ ! $directory =~ [.][0-9a-f]{8}$ ]] && [ -d "${directory%/*}" ]; then
    echo "Mainstay has given this volume another directory, whose name starts with the name of this file." > "$directory"
  fi
done
