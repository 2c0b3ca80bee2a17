# Finds and inspects the directories that contain volumes.
parents_file=/var/lib/mainstay/volume-parents

# Prints each directory that may contain volumes, including $@.
volume_parents() {
  local known=()
  [ ! -e $parents_file ] || mapfile -t known < $parents_file
  printf '%s\n' /opt/local-path-provisioner "${known[@]}" "$@" | sort -u
}

# Whether the disk of the directory $1 is running short. The kubelet evicts pods when less than 15% of its own disk is free.
is_short() {
  local free blocks free_inodes inodes percent=10
  read -r free blocks free_inodes inodes < <(stat -f -c '%a %b %d %c' "$1")
  [ "$(stat -L -c %d "$1")" != "$(stat -L -c %d /var/lib/kubelet 2> /dev/null)" ] || percent=18
  ((free * 100 < blocks * percent || free_inodes * 10 < inodes))
}
