# Functions for the directories of volumes that move or are restored.

# A script keeps running after Mainstay was killed. The step lock would also delay every inspection of this host.
wait_for_earlier_copy() {
  mkdir -p /run/mainstay
  exec 7> /run/mainstay/volume-copy.lock
  flock 7
}

# Prints what tells the directory $1 from an empty one that was created in its place; nothing if it is missing.
identify() { [ ! -d "$1" ] || stat -L -c %i-%W "$1"; }

# Prints a container's mount of the directory $1 or of a part of it. Its name contains that of its PersistentVolume, so it is unique.
# The kubelet's own mount does not count, because a container that sees the whole host can keep a copy of it forever.
find_mount() {
  grep -hsF -e "/${1##*/} " -e "/${1##*/}/" /proc/[0-9]*/mountinfo | grep -vF -m 1 /kubernetes.io~local-volume/ || true
}

# An older backup of etcd has the provisioner's volume, whose directory the kubelet would create empty. A file prevents that.
leave_placeholder() {
  [[ ${1##*/} = pvc-* && ! $1 =~ [.][0-9a-f]{8}$ && -d ${1%/*} ]] || return 0
  echo "This volume has another directory now. Run mainstay volumes list." > "$1" || [ -f "$1" ]
}

# The deletion of a file can wait for the disk, so many run at once. The last command deletes the rest, and reports any failure.
delete_tree() {
  find "${1:?}" -xdev -type f -print0 2> /dev/null | xargs -0 -r -P 32 -n 500 rm -f 2> /dev/null || true
  rm -rf --one-file-system "$1"
}
