# Functions for the scripts that stop control plane components gracefully.
# Needs: clients kubeconfig node
# Prints how many seconds this master's API server needs to shut down. During its shutdown delay it reports that it is not ready, but keeps
# serving requests. Then it closes its port. After that it only waits for watches whose clients were already told to disconnect.
drain_seconds() {
  local delay
  delay=$(sed -n 's/^ *- --shutdown-delay-duration=//p' /etc/kubernetes/manifests/kube-apiserver.yaml 2> /dev/null)
  case $delay in
    '') echo 2 ;;
    *[!0-9]*s | *[!0-9s]*) echo 90 ;; # minutes, or parts of a second
    *) echo $((${delay%s} + 2)) ;;
  esac
}
# Stops static pod $1, which the kubelet then restarts. If the component was the leader and did not release its lease, this function
# releases it. Otherwise there would be no leader for another 15 s, and joining nodes wait for the leader to sign their certificates.
end_component() {
  local holder containers
  containers=$(static_containers "$1") || die "the container runtime does not respond"
  [ -n "$containers" ] || return 0
  holder=$(kubectl_here --request-timeout 5s -n kube-system get lease "$1" -o 'jsonpath={.spec.holderIdentity}' 2> /dev/null) || true
  crictl stop -t 2 $containers > /dev/null
  case $holder in "$(cat /proc/sys/kernel/hostname)"_*)
    # The "test" operation protects a lease that another master or the restarted process has acquired since.
    kubectl_here --request-timeout 5s -n kube-system patch lease "$1" --type json \
      -p "[{\"op\":\"test\",\"path\":\"/spec/holderIdentity\",\"value\":\"$holder\"},{\"op\":\"remove\",\"path\":\"/spec/holderIdentity\"}]" > /dev/null 2>&1 || true ;;
  esac
}
# Points this master's kubelet, controller manager and scheduler to its own API server. Those that used another address are restarted, and
# their names are added to $changed.
use_own_apiserver() {
  local component file pending
  for component in kubelet controller-manager scheduler; do
    file=/etc/kubernetes/$component.conf pending=/run/mainstay/$component.restart-pending
    if ! grep -qsxE ' *server: https://127\.0\.0\.1:6443' $file; then
      # If this script fails before the restart, the next one can no longer tell from the kubeconfig.
      touch $pending
      point_kubeconfig $file https://127.0.0.1:6443
    fi
    [ -e $pending ] || continue
    if [ $component = kubelet ]; then systemctl try-restart kubelet.service; else end_component kube-$component; fi
    rm $pending
    changed="${changed:-} $component"
  done
}
# Deletes the Nodes with the full names $@, regardless of their status, because a lost node still appears Ready right after a restore. Also
# deletes their pods. The cluster would take at least a minute to do that, and a new machine with the same name would start them.
delete_nodes() {
  local node
  kubectl_here --request-timeout 20s delete node --ignore-not-found --wait=false "$@"
  for node in "$@"; do
    kubectl_here --request-timeout 20s delete pods -A --field-selector "spec.nodeName=$node" --grace-period 0 --force --wait=false > /dev/null 2>&1 || true
  done
}
# Transfers the etcd leadership to another member if this host's member is the leader. An election would block all writes for a second.
yield_leadership() {
  local mine heir
  mine=$(etcdctl_here endpoint status --command-timeout 3s -w fields 2> /dev/null | awk '/^"MemberID"/ {id = $3} /^"Leader"/ {leader = $3} END {if (id != "" && (id "") == (leader "")) print id}')
  if [ -n "$mine" ]; then
    heir=$(etcdctl_here endpoint status --cluster --command-timeout 3s -w fields 2> /dev/null |
      awk -v mine="$mine" '/^"MemberID"/ {id = $3} /^"IsLearner"/ {if (id != mine && $3 == "false") {print id; exit}}')
    [ -z "$heir" ] || etcdctl_here move-leader "$(printf '%x' "$heir")" > /dev/null || echo "the leadership could not be transferred, so etcd will elect a new leader"
  fi
}
# Moves the virtual IP to another master, if this one holds it and another one is ready.
hand_over_virtual_ip() { [ ! -d /run/mainstay-virtual-ip ] || bash /etc/mainstay/virtual-ip.sh hand-over || true; }
# Stops the kubelet and the static pods. The API server first reports that it is not ready, and keeps serving during its shutdown delay.
end_control_plane() {
  local component
  hand_over_virtual_ip
  systemctl stop kubelet.service
  for component in kube-controller-manager kube-scheduler; do
    { end_component $component; remove_sandboxes component=$component; } &
  done
  static_containers kube-apiserver | xargs -r crictl stop -t "$(drain_seconds)" > /dev/null &
  wait
  # etcd drops writes during a leadership transfer. By now this master sends none, and the master that restarted before it is stable again.
  yield_leadership || true
  remove_sandboxes component=kube-apiserver &
  static_containers etcd | xargs -r crictl stop -t 5 > /dev/null
  wait
  remove_sandboxes tier=control-plane
}
# Removes the static pods with label $1 from the container runtime. Otherwise the kubelet may mistake the leftovers of an earlier pod with
# the same manifest for a running pod, and wait for half a minute.
remove_sandboxes() { timeout 60 crictl pods -q --label io.kubernetes.pod.namespace=kube-system --label "$1" | xargs -r timeout 60 crictl rmp -f > /dev/null 2>&1 || true; }
