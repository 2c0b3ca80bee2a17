# Releases the pod addresses that belong to no sandbox and are assigned to no interface.
# Needs: checks/pods/leases step-lock
one_at_a_time
shopt -s nullglob
candidates=$(ownerless_leases) || die "containerd does not list its pods, so no address was released"
[ -n "$candidates" ] || exit 0
# A starting sandbox is not listed yet, but containerd creates a lease with its ID before it reserves an address.
starting=$(timeout 20 ctr -n k8s.io leases list -q)
assigned=''
for namespace in /run/netns/*; do
  # A leftover file is not a namespace.
  [ "$(stat -fc %T "$namespace" 2> /dev/null)" = nsfs ] || continue
  assigned+=$(nsenter "--net=$namespace" ip -o address) || [ ! -e "$namespace" ] || die "cannot inspect $namespace"
done
exec 7>> $leases/lock
flock -w 30 7
while read -r address sandbox; do
  read_owner "$address"
  if [ "$owner" = "$sandbox" ] && [[ $assigned != *" $address/"* ]] && ! grep -qxF -- "$owner" <<< "$starting"; then
    rm -f "$leases/$address"
  fi
done <<< "$candidates"
