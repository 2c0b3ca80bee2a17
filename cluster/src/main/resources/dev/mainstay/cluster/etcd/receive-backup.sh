# Stores standard input as the file $1 among the etcd backups that this master has inherited. $2: its size in bytes, at most.
# $3: its SHA-256, if that is known. Prints "damaged" instead if it does not match. An empty input stores nothing.
umask 077
directory=/var/lib/mainstay/etcd-backups/inherited
mkdir -p $directory
# The kubelet evicts pods below 15 %, and etcd usually shares this disk.
read -r size free < <(df --output=size,avail -B1 $directory | tail -n 1)
[ $((free - $2)) -gt $((size * 15 / 100)) ] || [ "$2" = 0 ] || die "less than 15 % of the disk of $directory would be free"
part=$directory/$1.part
trap 'rm -f "$part"' EXIT
cat > "$part"
if [ -n "$3" ] && [ "$(sha256sum < "$part")" != "$3  -" ]; then
  echo damaged
elif [ -s "$part" ]; then
  sync -d "$part"
  mv "$part" "$directory/$1"
fi
