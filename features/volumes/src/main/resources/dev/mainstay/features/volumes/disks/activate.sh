# Makes each of the directories $@ the current one of its claim. A kept or deleted directory returns to its path.
# Needs: hosts/volume-records
for directory; do
  for aside in "${directory%/*}"/.{kept,deleted}/"${directory##*/}"; do
    [ -d "$aside" ] || continue
    [ ! -f "$directory" ] || rm "$directory"
    # This replaces only an empty directory.
    mv -T "$aside" "$directory"
  done
  [ -d "$directory" ] || die "$directory is missing"
  add_to_record "$directory" "since $(date +%s)"
  sync "${directory%/*}"
done
