# Uses images that this node already has in place of the bundle's images of the same names. Arguments for each: SHA256 NAME.
# Needs: hosts/delivery/images step-lock
one_at_a_time
while [ $# -ge 2 ]; do
  keep_image "$1" "$2" -
  shift 2
done
