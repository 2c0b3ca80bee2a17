# The records of the directories of volumes. docs/reference/files.md describes the layout, and VolumeDirectory reads it.
# Needs: node
parents_file=/var/lib/mainstay/volume-parents

# Prints each directory that may contain volumes, including $@.
volume_parents() {
  local known=()
  [ ! -e $parents_file ] || mapfile -t known < $parents_file
  printf '%s\n' /opt/local-path-provisioner "${known[@]}" "$@" | sort -u
}

remember_parent() { grep -qsxF -- "$1" $parents_file || echo "$1" >> $parents_file; }

# Appends the lines that follow to the record of the directory $1. The last line with a key counts.
add_to_record() {
  local record=${1%/*}/.mainstay/${1##*/}
  mkdir -p "${record%/*}"
  printf '%s\n' "${@:2}" >> "$record"
  sync "$record"
}

# Whether the disk of the directory $1 is running short. The kubelet evicts pods when less than 15% of its own disk is free.
is_short() {
  local free blocks free_inodes inodes percent=10
  read -r free blocks free_inodes inodes < <(stat -f -c '%a %b %d %c' "$1")
  [ "$(stat -L -c %d "$1")" != "$(stat -L -c %d /var/lib/kubelet 2> /dev/null)" ] || percent=18
  ((free * 100 < blocks * percent || free_inodes * 10 < inodes))
}

# Records the cluster and the properties of each volume in the parent $1 that has no cluster yet. The kubelet may read a PersistentVolume
# only while one of its pods uses it. The name of the directory also has the claim.
claim_new_directories() {
  local directory name properties
  for directory in "$1"/{,.deleted/}pvc-*_*_*; do
    name=${directory##*/}
    [ -d "$directory" ] && ! grep -qs '^cluster ' "$1/.mainstay/$name" || continue
    properties=$(kubectl --kubeconfig /etc/kubernetes/kubelet.conf --request-timeout 5s get pv "${name%%_*}" -o 'jsonpath=
claim {.spec.claimRef.namespace}/{.spec.claimRef.name}
class {.spec.storageClassName}
capacity {.spec.capacity.storage}
modes {.spec.accessModes[*]}
reclaim {.spec.persistentVolumeReclaimPolicy}' 2> /dev/null) || properties=
    add_to_record "$1/$name" "$properties" "cluster $(identity clusterId)" || true
  done
}
