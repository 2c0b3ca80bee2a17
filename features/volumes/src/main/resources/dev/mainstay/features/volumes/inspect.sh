# Describes this host's disk for volumes. $1: their parent directory. Then the directories to measure. Changes nothing.
# Needs: volumes/transfer
echo "machine $(uname -m)"
echo "rsync $(grep -s ' /usr/local/lib/mainstay/rsync/bin/[.]$' /var/lib/mainstay/installed | cut -d' ' -f1)"
existing=$1
until [ -d "$existing" ]; do existing=$(dirname "$existing"); done
space=$(stat -f -c '%a %b %S' "$existing")
echo "space $space"
[ "$(stat -L -c %d "$existing")" != "$(stat -L -c %d /var/lib/kubelet)" ] || echo "shared yes"
for directory in "${@:2}"; do
  # du also fails if a file vanishes, but then it still prints the size.
  # Like the copy, it crosses file systems. On an overlay, even a directory and its files can have different devices.
  size=$([ ! -d "$directory" ] || du -sB1 "$directory/" 2> /dev/null | cut -f1)
  echo "directory ${size:-0} $(identify "$directory")"
done
