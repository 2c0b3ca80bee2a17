# Records the cluster of new volumes, and deletes the directories of deleted claims when their time is over or their disk runs short.
# mainstay-volume-cleanup.timer runs it.
# Needs: hosts/volume-records volumes/transfer
node='@NODE@' keep='@SECONDS@' configured='@PARENT@'

# $1: the type. $2: the reason. $3: the message, which must not need quoting.
report() {
  local now
  echo "$3"
  now=$(date -u +%FT%TZ)
  as_node create --validate=false -f - > /dev/null <<EOF || true
{apiVersion: v1, kind: Event, metadata: {generateName: "$node.", namespace: default}, type: $1, reason: $2, message: "$3", count: 1,
  involvedObject: {kind: Node, name: "$node", uid: "$node"}, source: {component: mainstay-volume-cleanup, host: "$node"},
  firstTimestamp: "$now", lastTimestamp: "$now"}
EOF
}

# Moving a directory sets its change time, so that is when its claim was deleted.
clean_up() {
  local parent=$1 entry name reason
  while IFS= read -r -d '' entry; do
    name=${entry#* }
    if ((${entry%%[. ]*} + keep <= EPOCHSECONDS)); then
      reason=(Normal DeletedVolumeExpired "its time of $keep seconds is over")
    elif is_short "$parent"; then
      reason=(Warning DeletedVolumeEvicted 'the disk is running short')
    else
      break
    fi
    [ -z "$(find_mount "$name")" ] && mv -T "$parent/.deleted/$name" "$parent/.deleting-$name" || continue
    [ ! -f "$parent/$name" ] || rm "$parent/$name"
    rm -f "$parent/.mainstay/$name"
    delete_tree "$parent/.deleting-$name"
    # Some file systems free the space later, and the next directory would be deleted for nothing.
    sync -f "$parent"
    report "${reason[@]:0:2}" "Deleted ${name//[^[:alnum:]._-]/?}, the directory of a deleted claim, because ${reason[2]}."
  done < <(find "$parent/.deleted" -mindepth 1 -maxdepth 1 -type d -printf '%C@ %f\0' | sort -zn)
}

remember_parent "$configured"
mapfile -t parents < <(volume_parents)
for parent in "${parents[@]}"; do
  [ -d "$parent" ] || continue
  claim_new_directories "$parent"
  for unfinished in "$parent"/.deleting-*; do [ ! -d "$unfinished" ] || delete_tree "$unfinished" || true; done
  [ ! -d "$parent/.deleted" ] || clean_up "$parent"
done
