# Says in microseconds how long a write to the disk of /var/lib/etcd takes until it is on it, "synced MEDIAN": what etcd waits for at
# each change.
folder=/var/lib/etcd
[ -d $folder ] || folder=/var/lib
probe=$(mktemp $folder/mainstay-probe.XXXXXX)
trap 'rm -f "$probe"' EXIT
for try in {1..21}; do
  began=${EPOCHREALTIME/./}
  # the start of a process takes a millisecond of it
  dd if=/dev/zero of="$probe" bs=2300 count=1 conv=notrunc,fdatasync status=none
  echo $((${EPOCHREALTIME/./} - began))
done | sort -n | sed -n '11s/^/synced /p'
