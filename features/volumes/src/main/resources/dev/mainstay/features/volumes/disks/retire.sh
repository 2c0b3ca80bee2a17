# Moves directories to where no volume finds them, not even one from a backup of etcd. $1: new lines for their records. Then the directories.
# Needs: hosts/volume-records volumes/transfer
for directory in "${@:2}"; do
  [ -d "$directory" ] || continue
  add_to_record "$directory" "$1"
  [ -d "${directory%/*}/.kept" ] || mkdir -m 700 "${directory%/*}/.kept"
  mv -T "$directory" "${directory%/*}/.kept/${directory##*/}"
  leave_placeholder "$directory"
  sync "${directory%/*}"
done
