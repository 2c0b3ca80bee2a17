# Joins this host. Standard input: MODE PATH BASE64 a line (configuration, discovery, and for a master the CA files). $2: its role.
# $3: the name of its Node. The token is removed again whatever happens.
# Needs: api/readiness clients cross-signing failures files input kubeconfig leftovers node nodes/join/kubeadm pods step-lock write-files
take_input "$1"
one_at_a_time
grep -q '[a-z]' /etc/mainstay/stage 2> /dev/null && fail host-changed-during-run "another run has started to set up this host (stage: $(cat /etc/mainstay/stage))" 75
# whatever became of the stage: the next run would take what is there for what this one left, and wipe it
[ "$2" != master ] || [ ! -e /var/lib/etcd/member ] || fail unknown-etcd-data "/var/lib/etcd/member contains etcd data of an unknown node; nothing was changed" 6
mkdir -p /etc/mainstay/kubeadm /var/lib/mainstay/log
trap 'rm -f "$input" /etc/mainstay/kubeadm/discovery.conf /etc/mainstay/kubeadm/join.yaml /etc/kubernetes/bootstrap-kubelet.conf{,.mainstay-new}' EXIT
remember stage started
write_files
# A master's kubelet asks its own apiserver for its certificate (kubeadm's ControlPlaneKubeletLocalMode), which is not there before
# its etcd is. Refused, it asks again after 2, 4, 8 and 16 s, and kubeadm waits for that. One that starts anew asks at once. It keeps the
# address at which it asks: by loopback from the start it need not be restarted in the middle of its first pods.
hasten_bootstrap() {
  local config=/etc/kubernetes/bootstrap-kubelet.conf pem=/var/lib/kubelet/pki/kubelet-client-current.pem
  # no longer than whoever started it lives
  while kill -0 $$ 2> /dev/null && [ ! -e $pem ]; do
    if [ -e $config ] && { : > /dev/tcp/127.0.0.1/6443; } 2> /dev/null && is_api_ready /etc/kubernetes/admin.conf https://127.0.0.1:6443 &&
      [ "$(timeout 5 kubectl --kubeconfig $config --request-timeout 3s auth can-i create certificatesigningrequests 2> /dev/null)" = yes ]; then
      # it waits for the disk
      point_kubeconfig $config https://127.0.0.1:6443
      # not once the step has ended: the next one may count on a kubelet that rests, and what has a token is deleted by then
      if ! kill -0 $$ 2> /dev/null; then
        rm -f $config $config.mainstay-new
      elif [ ! -e $pem ]; then
        systemctl restart kubelet.service
      fi
      return 0
    fi
    sleep 0.3
  done
}
# A new member of etcd tells the others its name before it serves. That is lost with the connections that it makes anew once it has their
# data, and said again after 7 s; one that starts anew says it at once. Only where the others have a quorum without it.
hasten_etcd() {
  local log member others manifest=/etc/kubernetes/manifests/etcd.yaml
  while kill -0 $$ 2> /dev/null; do
    # of a node that this host was before there may be other ones
    log=$(find /var/log/pods -path '*/kube-system_etcd-*/etcd/0.log' -newer $manifest -exec cat {} + 2> /dev/null) || log=
    case $log in *'ready to serve client requests'*) return 0 ;; esac
    # others' promotions stand there, too
    if grep -q '"promote member".*"local-member-id":"\([0-9a-f]*\)","promoted-member-id":"\1"' <<< "$log"; then
      others=$(sed -n 's/^ *- --initial-cluster=//p' $manifest | tr , '\n' | grep -v "^$(sed -n 's/^ *- --name=//p' $manifest)=" | sed 's/.*=\(.*\):2380$/\1:2379/')
      if [ "$(wc -l <<< "$others")" -ge 2 ] && etcdctl_at "$(paste -sd , <<< "$others")" --command-timeout 2s endpoint health; then
        member=$(static_containers etcd)
        crictl stop -t 0 $member
      fi
      return 0
    fi
    sleep 0.3
  done
}
forget_idle_bridge
: > /var/lib/mainstay/log/join.log
if [ "$2" = master ]; then
  run_kubeadm join phase preflight
  run_kubeadm join phase control-plane-prepare all
  start_with_own_apiserver controller-manager scheduler
  # without what it would hold open: the lock of this host's steps, the connection of who waits for this one
  (exec < /dev/null > /dev/null 2>&1 8>&-; hasten_etcd) &
  (exec < /dev/null > /dev/null 2>&1 8>&-; hasten_bootstrap) &
  run_kubeadm join --skip-phases preflight,control-plane-prepare
  attach_cross_certificates /etc/kubernetes/pki
else
  run_kubeadm join
fi
if [ "$2" = worker ]; then
  # If its certificate was late, the kubelet has asked for its pods without one. It would retry only after up to ten seconds.
  if configured=$(stat -c %Y /var/lib/kubelet/config.yaml) && certified=$(stat -L -c %Y /var/lib/kubelet/pki/kubelet-client-current.pem) &&
    [ $((certified - configured)) -gt 1 ]; then
    systemctl restart kubelet.service
  fi
  # kubeadm does not wait for the Node, which the next steps change.
  deadline=$((SECONDS + 120))
  until found=$(as_node get --raw "/api/v1/nodes/$3" 2>&1); do
    [ $SECONDS -lt $deadline ] || die "the kubelet has not registered the Node $3: $(failed_kubelet; echo "$found")"
    sleep 0.2
  done
fi
remember stage joined
