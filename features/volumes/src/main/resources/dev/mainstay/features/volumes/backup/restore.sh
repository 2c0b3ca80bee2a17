# Restores the snapshot $2 of the claim $1 as the directory $3, which exists only when it is complete. $4: the directory that the snapshot
# has the volume in, or nothing for a dump. restic keeps the owner and the mode of a directory only if it restores its parent.
# Needs: volumes/backup/agent volumes/transfer
wait_for_earlier_copy
[ ! -d "$3" ] || exit 0
delete_tree "$3.partial"
mkdir -p "${3%/*}"
mkdir -m 700 "$3.partial"
backup_agent restic "$1" restore --quiet --sparse --verify --target "$3.partial" "$2${4:+:$4}"
if [ -z "$4" ]; then
  mkdir -m 777 "$3.partial/volume"
  mv "$3.partial/dump" "$3.partial/volume"
fi
shopt -s dotglob
restored=("$3.partial"/*)
[ ${#restored[@]} = 1 ] && [ -d "${restored[0]}" ] && [ ! -L "${restored[0]}" ] || die "the backup does not contain one directory"
sync -f "$3.partial"
mv -T "${restored[0]}" "$3"
rmdir "$3.partial"
sync "${3%/*}"
