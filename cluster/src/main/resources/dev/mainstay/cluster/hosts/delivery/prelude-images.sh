# The images that Mainstay keeps on a host.
# Pins an image and records it as installed. When a disk is nearly full, the kubelet deletes unused images unless they are pinned.
# $1: the SHA-256 of its artifact, $2: its name, $3: "addon" or "-".
keep_image() {
  local list=/var/lib/mainstay/imported
  ctr -n k8s.io images label "$2" io.cri-containerd.pinned=pinned > /dev/null
  touch $list
  awk -v image="$2" '$2 != image' $list > $list.new
  echo "$1 $2 $3" >> $list.new
  mv -f $list.new $list
}
# The same for an archive that was just imported, which may have contained another name.
keep_imported() {
  ctr -n k8s.io images ls -q "name==\"$2\"" | grep -qxF "$2" || die "containerd does not list $2 after its import"
  keep_image "$@"
}
