# The pod addresses that the CNI plugin host-local has reserved for flannel. Each is a file that contains a sandbox ID.
leases=/var/lib/cni/networks/cbr0
tasks=/run/containerd/io.containerd.runtime.v2.task/k8s.io
# Sets $owner to the sandbox that has reserved the address $1.
read_owner() {
  owner=''
  { IFS=$'\r\n' read -r owner _ < "$leases/$1"; } 2> /dev/null || true
  owner=${owner:--}
}
# Prints "ADDRESS SANDBOX" for each address whose sandbox containerd does not list. That includes a sandbox that is
# still starting. Fails if containerd does not respond.
ownerless_leases() {
  local file owner known=''
  for file in "$leases"/[0-9a-f]*[.:]*; do
    [ -f "$file" ] || continue
    read_owner "${file##*/}"
    [ ! -d "$tasks/$owner" ] || continue
    [ -n "$known" ] || known=$(timeout 3 crictl pods -q --no-trunc && echo end) || return 1
    [[ $'\n'$known = *$'\n'"$owner"$'\n'* ]] || echo "${file##*/} $owner"
  done
}
