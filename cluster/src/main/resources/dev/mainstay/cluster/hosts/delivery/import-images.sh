# Imports the staged images, and prints "absent SHA256" for the others. Arguments for each: SHA256 NAME OWNER, where OWNER is "addon" or "-".
# Needs: hosts/delivery/images step-lock
one_at_a_time
# Older images stay pinned for a rollback. The upgrade unpins them after it has verified the node.
while [ $# -ge 3 ]; do
  archive=/var/lib/mainstay/artifacts/$1
  if [ -f "$archive" ]; then
    ctr -n k8s.io images import --local "$archive" > /dev/null
    keep_imported "$1" "$2" "$3"
    rm -f "$archive"
  else
    echo "absent $1"
  fi
  shift 3
done
