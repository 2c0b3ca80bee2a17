# Sets the directory of a deleted claim aside. The provisioner runs this in BusyBox with VOL_DIR, and Mainstay runs it with $1.
set -eu
directory=${VOL_DIR:-$1}
parent=${directory%/*} name=${directory##*/}
[ -d "$directory" ] || exit 0
if rmdir "$directory" 2> /dev/null; then
  rm -f "$parent/.mainstay/$name"
  exit 0
fi
[ -d "$parent/.deleted" ] || mkdir -m 700 "$parent/.deleted"
case $name in
  pvc-*)
    mv "$directory" "$parent/.deleted/$name"
    # A backup of etcd may have a volume for this path whose directory the kubelet would create empty.
    touch "$directory" || true
    ;;
  *)
    # A StorageClass with a pathPattern uses the same name again.
    unique=$name.$(date +%s)
    mv "$directory" "$parent/.deleted/$unique"
    [ ! -f "$parent/.mainstay/$name" ] || mv "$parent/.mainstay/$name" "$parent/.mainstay/$unique"
    ;;
esac
