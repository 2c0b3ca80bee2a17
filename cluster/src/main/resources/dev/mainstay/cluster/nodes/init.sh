# Makes the first master. Standard input: MODE PATH BASE64 a line (the configuration, and the cluster's keys where it is made anew from a
# backup). $2: what the cluster file says of kubelet. $3: the restore that prepared the backup's data here, or - for a new cluster.
# Where there is one, $4: this node's full name; then those of nodes whose machines are gone: the data has them.
# Needs: clients control-plane cross-signing failures files input leftovers node restore secrets/write step-lock write-files
take_input "$1"
one_at_a_time
grep -q '[a-z]' /etc/mainstay/stage 2> /dev/null && fail host-changed-during-run "another run has started to set up this host (stage: $(cat /etc/mainstay/stage))" 75
# whatever became of the stage: the next run would take what is there for what this one left, and wipe it
[ ! -e /var/lib/etcd/member ] || fail unknown-etcd-data "/var/lib/etcd/member contains etcd data of an unknown node; nothing was changed" 6
mkdir -p /etc/mainstay/kubeadm /var/lib/mainstay/log
remember stage started
write_files
printf '%s' "$2" > /etc/mainstay/kubelet-settings.yaml
# A new cluster encrypts Secrets from the start. A rebuilt cluster has received the keys of its backup, if the backup has any.
if grep -qF $encryption_file /etc/mainstay/kubeadm/init.yaml && [ ! -e $encryption_file ]; then
  key=$(new_key_line 1)
  write_providers "$key"$'\n'"$identity_line"
fi
forget_idle_bridge
webhooks=--disable-admission-plugins=MutatingAdmissionWebhook,ValidatingAdmissionWebhook
patch=/etc/mainstay/patches/kube-apiserver9+json.json
# of a run that was killed
rm -f $patch
if [ "$3" != - ]; then
  read_stage
  [ "$restore" = "$3" ] || fail artifact-not-on-host "the backup data is missing on this host" 75
  swap_data "$3"
  # those that the data has may run on workers that do not find this master yet, and let nothing in without an answer
  trap 'rm -f "$input" "$patch"' EXIT
  echo "[{\"op\": \"add\", \"path\": \"/spec/containers/0/command/-\", \"value\": \"$webhooks\"}]" > $patch
fi
if ! kubeadm init --config /etc/mainstay/kubeadm/init.yaml --skip-token-print --skip-certificate-key-print > /var/lib/mainstay/log/init.log 2>&1; then
  kubeadm_error /var/lib/mainstay/log/init.log
fi
if [ "$3" != - ]; then
  rm -f $patch
  attach_cross_certificates /etc/kubernetes/pki
  # all masters that there were, also those that the file has no more
  gone=$(kubectl_here --request-timeout 20s get nodes -l node-role.kubernetes.io/control-plane -o name | sed 's/^node.//' | grep -vxF "$4") || gone=
  # shellcheck disable=SC2086  # a word for each
  [ -z "$gone${5:-}" ] || delete_nodes $gone "${@:5}" > /dev/null
fi
chmod 600 /var/lib/mainstay/log/init.log
# kubeadm tells this master's etcd alone to found a cluster. Should its data ever be lost, as when a disk is not mounted at a
# boot, it would found an empty one, and kubelets that obey it would end all their pods
manifest=/etc/kubernetes/manifests/etcd.yaml
trap 'rm -f "$input"; systemctl start kubelet.service' EXIT
systemctl stop kubelet.service
# The backup has the Node of the lost machine. Its provider ID cannot be changed, and with a cloud provider the kubelet would keep its
# addresses. The Node is therefore created again, with the same labels and pod range.
provider_id=$(sed -n 's/^providerID: *//p' /var/lib/kubelet/config.yaml 2> /dev/null) || true
if [ "$3" != - ] && { [ -n "$provider_id" ] || [ -e /etc/mainstay/node-ip.sh ]; }; then
  kubectl_here --request-timeout 20s get node "$4" -o json > /run/mainstay/lost-node.json
  kubectl patch --local -f /run/mainstay/lost-node.json --type merge -o json \
    -p $'metadata: {uid: null, resourceVersion: null}\nstatus: null\nspec:\n  providerID: '"$provider_id" |
    kubectl_here --request-timeout 20s replace --force -f - > /dev/null
  [ ! -e /etc/mainstay/node-ip.sh ] ||
    kubectl_here --request-timeout 20s taint node "$4" --overwrite node.cloudprovider.kubernetes.io/uninitialized=true:NoSchedule > /dev/null
fi
# not beside it: kubelet takes whatever lies there for a manifest
sed 's/^\( *- \)--initial-cluster=.*/&\n\1--initial-cluster-state=existing/' $manifest > /etc/kubernetes/etcd.mainstay-new
chmod 600 /etc/kubernetes/etcd.mainstay-new
replace_file $manifest /etc/kubernetes/etcd.mainstay-new
if [ "$3" != - ]; then
  grep -vF -e "- $webhooks" /etc/kubernetes/manifests/kube-apiserver.yaml > /etc/kubernetes/apiserver.mainstay-new
  chmod 600 /etc/kubernetes/apiserver.mainstay-new
  replace_file /etc/kubernetes/manifests/kube-apiserver.yaml /etc/kubernetes/apiserver.mainstay-new
fi
# Here and not in the next step, while kubelet rests: restarted in the middle of its first pods it would wait for seconds, and what ends
# a second time is started again after ten
use_own_apiserver
# kubelet starts both again; it would wait for an apiserver without its etcd. Nobody needs that apiserver yet
for container in kube-apiserver etcd; do
  running=$(static_containers $container) || die "the container runtime does not respond"
  [ -z "$running" ] || crictl stop -t "$([ $container = etcd ] && echo 5 || echo 0)" $running > /dev/null
done
systemctl start kubelet.service
trap 'rm -f "$input"' EXIT
# not before it is known who may do what
deadline=$((SECONDS + 240))
until kubectl_here --request-timeout 5s get --raw '/api/v1/nodes?limit=1' > /dev/null 2> /run/mainstay/said; do
  [ $SECONDS -lt $deadline ] || die "$(failed_component; echo "the API server on this master did not come back: $(tail -n 1 /run/mainstay/said)")"
  sleep 0.25
done
if [ "$3" != - ]; then
  remember_stage "$3" "$sha256_of_restore" 'done'
  remove_hold
fi
remember stage joined
