# Gives this master's static pods new manifests while kubelet rests: one that runs would wait for minutes for its own API
# to take the old pod away. Standard input: MODE PATH BASE64 a line. $2: the node's full name. $3: its address. $4: the
# address that it had, or -. $5: seconds that the apiserver gets to end, or -: until it has drained. $6: the containers to
# restart, with commas, or -. Then the full names of the other masters.
#
# Flags that a component refuses stop nothing. A master that served, has not moved, and does not serve with its new files gets the old
# ones again.
# Needs: address-change addresses clients components control-plane failures files health host-network-pods input kubelet-record node nodes/hooks running step-lock
take_input "$1"
one_at_a_time
name=$2 address=$3 was=$4 grace=$5 containers=${6//,/ }
[ "$grace" != - ] || grace=$(drain_seconds)
shift 6
others=("$@")
amending=/var/lib/mainstay/amending manifests=/etc/kubernetes/manifests
folder=$(mktemp -d /run/mainstay/amend.XXXXXX)
trap 'rm -rf "$input" "$folder"' EXIT
mkdir "$folder/old" "$folder/new"
paths=()
while read -r mode path data; do
  paths+=("$path")
  printf '%s' "$data" | base64 -d > "$folder/new/${path##*/}"
  chmod "$mode" "$folder/new/${path##*/}"
done < "$input"
flags_in() { sed -n "/--advertise-address=/d; s/^ *- ['\"]\{0,1\}--/--/p" "$1" 2> /dev/null; }
refused=$(
  for manifest in "$folder"/new/kube-*.yaml; do
    [ "$(flags_in "$manifest")" = "$(flags_in "$manifests/${manifest##*/}")" ] || refused_flags "$manifest"
  done
)
[ -z "$refused" ] || fail component-settings-rejected "Kubernetes rejects the new settings; nothing was stopped:
$refused"
if [ "$was" = - ] && [ ! -e $amending ] && api_serves; then
  for path in "${paths[@]}"; do [ ! -e "$path" ] || cp -p "$path" "$folder/old/"; done
fi
[ "$containers" = - ] || for container in $containers; do echo "$container" >> $amending; done
# backwards: controllers give up their leases while the apiserver serves, and that ends well before its etcd does
restarted=$(sort -ru $amending 2> /dev/null) || restarted=
# Sets the state that this master's proxy reports to the other nodes: "drain", or "ready" for the result of its own checks.
announce() { echo "set server ready/self state $1" | timeout 5 socat -t 5 - UNIX-CONNECT:/run/mainstay-proxy/admin.sock > /dev/null 2>&1 || true; }
# Stops kubelet and the containers that follow, and lays the files in folder $1 into their places. kubelet starts them again.
swap() {
  local from=$1 path container drain=
  shift
  case " $* " in *' kube-apiserver '* | *' etcd '*) before_api_server_stops ;; esac
  [ "$was" != - ] || [ ${#others[@]} = 0 ] || [ -n "$(flag_of kube-apiserver shutdown-delay-duration)" ] || drain=yes
  trap 'rm -rf "$input" "$folder"; systemctl start kubelet.service' EXIT
  systemctl stop kubelet.service
  for path in "${paths[@]}"; do
    [ -e "$from/${path##*/}" ] || continue
    # not beside it: kubelet takes whatever lies there for a manifest
    cp -p "$from/${path##*/}" /etc/kubernetes/amended.mainstay-new
    mkdir -p "${path%/*}"
    replace_file "$path" /etc/kubernetes/amended.mainstay-new
  done
  for container; do
    case $container in
      kube-apiserver)
        # An adopted API server has no shutdown delay yet. Its proxy announces the shutdown instead, for as long as that delay would last.
        if [ -n "$drain" ]; then announce drain && sleep 5; fi
        static_containers kube-apiserver | xargs -r crictl stop -t "$grace" > /dev/null || { announce ready; exit 1; }
        announce ready
        ;;
      etcd)
        # etcd drops writes while it hands over: by now this master sends none
        if [ "$was" = - ] && [ ${#others[@]} -gt 0 ]; then yield_leadership; fi
        static_containers etcd | xargs -r crictl stop -t 5 > /dev/null
        ;;
      *) end_component "$container" ;;
    esac
    [ ! -e "$from/$container.yaml" ] || [ "$was" != - ] || remove_sandboxes "component=$container"
  done
}
start_kubelet() {
  systemctl start kubelet.service
  trap 'rm -rf "$input" "$folder"' EXIT
}
# shellcheck disable=SC2086  # words
swap "$folder/new" $restarted
touch "$folder/swapped"
use_node_ip "$address"
lease=
[ "$was" = - ] || lease=/registry/masterleases/$was
# The lease of the old address would keep it in default/kubernetes for 15 s more. Any member that has a quorum takes it
# away; while none has, the loop below tries again.
forget_lease() {
  [ -n "$lease" ] || return 0
  local member
  for member in "${others[@]}" 127.0.0.1; do
    if etcdctl_at "https://$member:2379" --dial-timeout 1s --command-timeout 1s del "$lease" > /dev/null 2>&1; then
      lease=
      return 0
    fi
  done
}
[ ${#others[@]} -eq 0 ] || forget_lease
start_kubelet
controllers=$(grep -xE 'kube-(controller-manager|scheduler)' <<< "$restarted") || controllers=
# Ends with $1, once those that have no proof yet that they serve have their old files again.
go_back() {
  local why outcome="is healthy again" code=component-settings-rejected
  why=$(failed_component "$watched"; echo "$1")
  [ -n "$(ls "$folder/old")" ] || die "$why"
  grace=1
  # shellcheck disable=SC2086  # words
  swap "$folder/old" $unproven
  start_kubelet
  deadline=$((SECONDS + 120))
  until all_serve; do
    [ $SECONDS -lt $deadline ] || { outcome="is still unhealthy" code=settings-rollback-unhealthy; break; }
    sleep 0.5
  done
  # shellcheck disable=SC2046  # words
  remember_manifests $(grep -vxF "$unproven" <<< "$restarted")
  rm -f $amending
  fail "$code" "$why
this master is unhealthy with the new settings; it was rolled back to the old ones and $outcome"
}
remember_manifests() {
  local component
  for component; do remember_what_kubelet_reads "$manifests/$component.yaml"; done
}
all_serve() {
  local controller
  api_serves || return 1
  for controller in $controllers; do controller_serves "$controller" || return 1; done
}
unproven=$restarted deadline=$((SECONDS + 180))
until_true() {
  local what=$1 looked=$SECONDS
  shift
  until "$@"; do
    # that takes more of the processor than the question itself
    if [ $SECONDS -gt "$looked" ]; then
      ! component_ends || go_back "$what"
      looked=$SECONDS
    fi
    if [ $SECONDS -ge $deadline ]; then
      etcdctl_here endpoint health --cluster --command-timeout 3s 2>&1 | grep -v 'is healthy' | head -n 3 >&2 || true
      go_back "$what: $(kubectl_here --request-timeout 5s get --raw '/readyz?verbose' 2>&1 | grep -v '^\[+\]' | head -n 5)"
    fi
    sleep 0.1
  done
}
lease_is_gone() { forget_lease; [ -z "$lease" ]; }
# /readyz may be ok before the apiserver knows who may do what
knows_roles() { kubectl --kubeconfig /etc/kubernetes/scheduler.conf --server https://127.0.0.1:6443 --request-timeout 3s get --raw '/api/v1/nodes?limit=1' > /dev/null 2>&1; }
has_address() { ! is_local "$address" || has_moved_to "$name" "$address" kubectl_here; }
# A controller-manager opens most of what its flags name only when it leads. So one must be seen to keep the lease: where none with the
# new flags does, the last master keeps its old ones, and the cluster a controller-manager.
lease_before=
manager_leads() {
  local now acquired renewed before=$lease_before
  [ -z "$before" ] || sleep 0.4
  now=$(kubectl_here --request-timeout 5s -n kube-system get lease kube-controller-manager -o 'jsonpath={.spec.acquireTime} {.spec.renewTime}' 2> /dev/null) || return 1
  lease_before=$now acquired=${now% *} renewed=${now#* }
  [ "${before% *}" = "$acquired" ] && [ "$before" != "$now" ] && [ $(($(date -d "$renewed" +%s) - $(date -d "$acquired" +%s))) -ge 5 ]
}
until_true "etcd has no quorum" lease_is_gone
if [ "$was" = - ] && [ -e $amending ]; then
  watch_component etcd "$folder/swapped"
  until_true "the etcd member on this master is unhealthy" etcd_serves
  watch_component kube-apiserver "$folder/swapped"
fi
until_true "the API server on this master did not become ready" api_serves
until_true "the API server on this master denies all requests" knows_roles
# an apiserver that serves keeps its settings: with the old ones it may not read what it has encrypted by now
find "$folder/old" -type f ! -name kube-controller-manager.yaml ! -name kube-scheduler.yaml -delete
# they may have ended while the apiserver was away, and wait for their next start
unproven=$controllers deadline=$((SECONDS + 180))
for controller in $controllers; do
  watch_component "$controller" "$folder/swapped"
  until_true "$controller on this master is unhealthy" controller_serves "$controller"
  [ "$controller" != kube-controller-manager ] || until_true "$controller exits whenever it becomes the leader" manager_leads
done
watched=
rm -f "$folder"/old/*
# shellcheck disable=SC2086  # words
verify_running $restarted
until_true "the kubelet does not report the address $address" has_address
if [ "$was" != - ]; then restart_host_network_pods "$name" kubectl_here; fi
# shellcheck disable=SC2086  # words
remember_manifests $restarted
rm -f $amending
remember address "$address"
