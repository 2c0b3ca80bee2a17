# Deletes the directories $@, which no volume refers to, also if they were set aside.
# Needs: units volumes/transfer
stop_units mainstay-volume-move.service
wait_for_earlier_copy
for directory; do
  [ -z "$(find_mount "$directory")" ] || die "$directory is still mounted, so it was not deleted"
  parent=${directory%/*} name=${directory##*/}
  # A directory that is partly deleted must not be listed as a copy.
  for place in "$parent"/{,.kept/,.deleted/}"$name"; do
    delete_tree "$parent/.deleting-$name"
    [ ! -d "$place" ] || mv -T "$place" "$parent/.deleting-$name"
  done
  delete_tree "$parent/.deleting-$name"
  delete_tree "$directory.partial"
  rm -f "$parent/.mainstay/$name"
  leave_placeholder "$directory"
done
