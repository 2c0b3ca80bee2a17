# Gives the images that arrived to containerd. Arguments for each: SHA256 NAME OWNER, where OWNER is "addon" or "-".
# Needs: hosts/delivery/images step-lock
one_at_a_time
# Older images stay pinned for a rollback. The upgrade unpins them after it has verified the node.
while [ $# -ge 3 ]; do
  archive=/var/lib/mainstay/artifacts/$1
  [ -f "$archive" ] || fail artifact-not-on-host "the image $2 is missing on this host"
  ctr -n k8s.io images import --local "$archive" > /dev/null
  ctr -n k8s.io images ls -q "name==\"$2\"" | grep -qxF "$2" || die "containerd does not list $2 after its import"
  keep_image "$1" "$2" "$3"
  rm -f "$archive"
  shift 3
done
