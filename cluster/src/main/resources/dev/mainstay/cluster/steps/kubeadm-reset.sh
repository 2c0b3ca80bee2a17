# Undoes what kubeadm did on this host. Its etcd member must have been removed before. $1: the stage that it was seen at, -
# for none; or "aside" where its data was put aside. Another run may have made it a master again meanwhile.
# Needs: network/policies/rules nodes/preparation/state restore restore-paths step-lock wipe
one_at_a_time
if [ "$1" = aside ]; then
  [ ! -e /var/lib/etcd/member ] || fail host-changed-during-run "another run has put etcd data on this host; nothing was reset" 75
else
  stage=$([ ! -e /etc/mainstay/stage ] || tr -dc a-z < /etc/mainstay/stage)
  case $stage in '' | joined | provisioned) ;; *) stage=started ;; esac
  [ "${stage:--}" = "$1" ] || fail host-changed-during-run "another run has changed this host since the plan was made (its setup stage was $1 and is now ${stage:--})" 75
fi
# what a restore put aside and had no room for elsewhere
keep_aside ''
for aside in /var/lib/etcd/mainstay-aside-*; do
  [ ! -e "$aside/member" ] || fail host-out-of-space "/var/lib/mainstay has too little free space for the old etcd data that a restore left in $aside"
done
# The host is already prepared for its next join, so its `host.files` must survive the reset of the kubelet's directory.
saved=$preparation/kubelet-files
for path in $(prepared_files); do
  [[ $path != /var/lib/kubelet/* ]] || [ ! -f "$path" ] || { mkdir -p "$saved${path%/*}"; cp -p "$path" "$saved$path"; }
done
if [ -x /usr/local/bin/kubeadm ]; then
  timeout 120 kubeadm reset -f --skip-phases remove-etcd-member --cri-socket unix:///run/containerd/containerd.sock > /run/mainstay/reset.log 2>&1 || { tail -n 10 /run/mainstay/reset.log >&2; die "kubeadm reset failed"; }
fi
rm -rf /etc/kubernetes/manifests /etc/kubernetes/*.conf /etc/kubernetes/*.mainstay-new /etc/kubernetes/pki /etc/kubernetes/tmp
# what a restore that broke off left to hold kubelet, which has nothing to start any more
remove_hold
rm -f $restores/state
rm -f /etc/mainstay/kubeadm/*.yaml /etc/mainstay/kubeadm/discovery.conf /etc/mainstay/ca.crt
empty_state
[ ! -d $saved ] || { cp -r --preserve=mode $saved/var/lib/kubelet /var/lib; rm -r $saved; }
# ours, which comes before another network's, counts at the next join
ours=/etc/cni/net.d/00-mainstay-flannel.conflist
[ ! -f $ours ] || mv $ours /etc/mainstay/
forget_cni /etc/cni/net.d
[ ! -f /etc/mainstay/${ours##*/} ] || mv /etc/mainstay/${ours##*/} $ours
forget_network_policies || echo "some firewall rules of NetworkPolicies could not be removed" >&2
forget_pod_network
rm -rf /run/flannel /var/lib/cni
# what an upgrade or a change of settings that broke off would go on with
rm -rf /var/lib/mainstay/{retired,upgrade,ca-rotation,renewal,amending,stale-keys,kubelet-before.yaml}
rm -f /etc/mainstay/stage
