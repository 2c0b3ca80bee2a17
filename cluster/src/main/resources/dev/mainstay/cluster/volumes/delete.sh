# Deletes the directories $@, which no volume refers to.
# Needs: units volumes/transfer
stop_units mainstay-volume-move.service
wait_for_earlier_copy
for directory; do
  [ -z "$(find_mount "$directory")" ] || die "$directory is still mounted, so it was not deleted"
  delete_tree "$directory.partial"
  delete_tree "$directory"
done
