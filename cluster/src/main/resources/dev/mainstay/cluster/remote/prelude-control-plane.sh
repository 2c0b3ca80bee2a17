# What scripts share that end parts of the control plane in order.
# Needs: clients kubeconfig node
# How long this master's apiserver takes to end: it turns others away for its shutdown delay and serves meanwhile, then closes. What it waits
# for after that are watches whose clients were told to go.
drain_seconds() {
  local delay
  delay=$(sed -n 's/^ *- --shutdown-delay-duration=//p' /etc/kubernetes/manifests/kube-apiserver.yaml 2> /dev/null)
  case $delay in
    '') echo 2 ;;
    *[!0-9]*s | *[!0-9s]*) echo 90 ;; # minutes, or parts of a second
    *) echo $((${delay%s} + 2)) ;;
  esac
}
# Ends static pod $1, which kubelet starts anew. If it led and has not given that up itself, its lease goes: nobody would
# lead for 15 s more, and nodes that join wait for the one who signs their certificates.
end_component() {
  local holder containers
  containers=$(static_containers "$1") || die "the container runtime does not respond"
  [ -n "$containers" ] || return 0
  holder=$(kubectl_here --request-timeout 5s -n kube-system get lease "$1" -o 'jsonpath={.spec.holderIdentity}' 2> /dev/null) || true
  crictl stop -t 2 $containers > /dev/null
  case $holder in "$(cat /proc/sys/kernel/hostname)"_*)
    # not of another, nor of the process that came after it
    kubectl_here --request-timeout 5s -n kube-system patch lease "$1" --type json \
      -p "[{\"op\":\"test\",\"path\":\"/spec/holderIdentity\",\"value\":\"$holder\"},{\"op\":\"remove\",\"path\":\"/spec/holderIdentity\"}]" > /dev/null 2>&1 || true ;;
  esac
}
# Makes kubelet, the controller-manager and the scheduler of this master ask its own apiserver; those that run with another address are
# started anew. Adds their names to $changed.
use_own_apiserver() {
  local component file
  for component in kubelet controller-manager scheduler; do
    file=/etc/kubernetes/$component.conf
    ! grep -qsxE ' *server: https://127\.0\.0\.1:6443' $file || continue
    point_kubeconfig $file https://127.0.0.1:6443
    if [ $component = kubelet ]; then systemctl try-restart kubelet.service; else end_component kube-$component; fi
    changed="${changed:-} $component"
  done
}
# Deletes Nodes by their full names ($@), whatever their status says: right after a restore a dead one still looks Ready. And
# what was on them: the cluster would notice after a minute at best, and another machine that takes the name would start it.
delete_nodes() {
  local node
  kubectl_here --request-timeout 20s delete node --ignore-not-found --wait=false "$@"
  for node in "$@"; do
    kubectl_here --request-timeout 20s delete pods -A --field-selector "spec.nodeName=$node" --grace-period 0 --force --wait=false > /dev/null 2>&1 || true
  done
}
# Gives the leadership of etcd to another member, if this host's has it: an election would let every write wait for a second.
yield_leadership() {
  local mine heir
  mine=$(etcdctl_here endpoint status --command-timeout 3s -w fields 2> /dev/null | awk '/^"MemberID"/ {id = $3} /^"Leader"/ {leader = $3} END {if (id != "" && (id "") == (leader "")) print id}')
  if [ -n "$mine" ]; then
    heir=$(etcdctl_here endpoint status --cluster --command-timeout 3s -w fields 2> /dev/null |
      awk -v mine="$mine" '/^"MemberID"/ {id = $3} /^"IsLearner"/ {if (id != mine && $3 == "false") {print id; exit}}')
    [ -z "$heir" ] || etcdctl_here move-leader "$(printf '%x' "$heir")" > /dev/null || echo "the leadership could not be transferred, so etcd will elect a new leader"
  fi
}
# Stops kubelet and ends the static pods: the apiserver turns others away first, and serves meanwhile.
end_control_plane() {
  local component
  systemctl stop kubelet.service
  for component in kube-controller-manager kube-scheduler; do
    { end_component $component; remove_sandboxes component=$component; } &
  done
  static_containers kube-apiserver | xargs -r crictl stop -t "$(drain_seconds)" > /dev/null &
  wait
  # etcd drops writes while it hands over. By now this master sends none, and the one that restarted before it has settled
  yield_leadership || true
  remove_sandboxes component=kube-apiserver &
  static_containers etcd | xargs -r crictl stop -t 5 > /dev/null
  wait
  remove_sandboxes tier=control-plane
}
# Removes the static pods with label $1 from the container runtime: kubelet may take what an earlier pod of the same manifest left for
# alive, and wait for half a minute.
remove_sandboxes() { timeout 60 crictl pods -q --label io.kubernetes.pod.namespace=kube-system --label "$1" | xargs -r timeout 60 crictl rmp -f > /dev/null 2>&1 || true; }
