# The records of the directories of volumes. docs/reference/files.md describes the layout, and VolumeDirectory reads it.
# Needs: node pods hosts/volume-parents

remember_parent() { grep -qsxF -- "$1" $parents_file || echo "$1" >> $parents_file; }

# Appends the lines that follow to the record of the directory $1. The last line with a key counts.
add_to_record() {
  local file=${1%/*}/.mainstay/${1##*/}
  mkdir -p "${file%/*}"
  printf '%s\n' "${@:2}" >> "$file"
  sync "$file"
}

# Records the cluster and the properties of each volume in the parent $1 that has no cluster yet. The kubelet may read a PersistentVolume
# only while one of its pods uses it. The name of the directory also has the claim.
claim_new_directories() {
  local directory name properties
  for directory in "$1"/{,.deleted/}pvc-*_*_*; do
    name=${directory##*/}
    [ -d "$directory" ] && ! grep -qs '^cluster ' "$1/.mainstay/$name" || continue
    properties=$(as_node get pv "${name%%_*}" -o 'jsonpath=
claim {.spec.claimRef.namespace}/{.spec.claimRef.name}
class {.spec.storageClassName}
capacity {.spec.capacity.storage}
modes {.spec.accessModes[*]}
reclaim {.spec.persistentVolumeReclaimPolicy}' 2> /dev/null) || properties=
    add_to_record "$1/$name" "$properties" "cluster $(identity clusterId)" || true
  done
}
