# Makes the first master. Standard input: MODE PATH BASE64 a line (the configuration, and the cluster's keys where it is made anew from a
# backup). $2: what the cluster file says of kubelet. $3: the restore that prepared the backup's data here, or - for a new cluster.
# Where there is one, $4: this node's full name; $5: a pattern for the nodes of groups; $6: the current ones among them, one on each line;
# then the full names of nodes whose machines are gone.
# Needs: clients control-plane cross-signing failures files input leftovers node nodes/join/first-member nodes/join/kubeadm restore encryption/write step-lock write-files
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
install -m 600 /dev/null /var/lib/mainstay/log/init.log
for phase in preflight 'certs all' 'kubeconfig all' 'etcd local' 'control-plane all'; do run_kubeadm init phase $phase; done
start_with_own_apiserver kubelet controller-manager scheduler
forbid_new_etcd_cluster
[ "$3" != - ] || create_etcd_data
run_kubeadm init --skip-phases preflight,certs,kubeconfig,etcd,control-plane --skip-token-print --skip-certificate-key-print
if [ "$3" = - ]; then
  remember stage joined
  exit 0
fi

# The rest adapts the data of the backup.
rm -f $patch
attach_cross_certificates /etc/kubernetes/pki
# This includes masters that are no longer in the cluster file.
gone=$(kubectl_here --request-timeout 20s get nodes -l node-role.kubernetes.io/control-plane -o name | sed 's/^node.//' | grep -vxF "$4") || gone=
# In a group, the successor of a lost node has another name.
former=$(kubectl_here --request-timeout 20s get nodes -l '!node-role.kubernetes.io/control-plane' -o name |
  sed 's/^node.//' | grep -xE "$5" | grep -vxF "$6") || former=
# shellcheck disable=SC2086  # a word for each
[ -z "$gone$former${7:-}" ] || delete_nodes $gone $former "${@:7}" > /dev/null
trap 'rm -f "$input"; systemctl start kubelet.service' EXIT
systemctl stop kubelet.service
# The backup has the Node of the lost machine. Its provider ID cannot be changed, and with a cloud provider the kubelet would keep its
# addresses. The Node is therefore created again, with the same labels and pod range.
provider_id=$(sed -n 's/^providerID: *//p' /var/lib/kubelet/config.yaml 2> /dev/null) || true
if [ -n "$provider_id" ] || [ -e /etc/mainstay/node-ip.sh ]; then
  kubectl_here --request-timeout 20s get node "$4" -o json > /run/mainstay/lost-node.json
  kubectl patch --local -f /run/mainstay/lost-node.json --type merge -o json \
    -p $'metadata: {uid: null, resourceVersion: null}\nstatus: null\nspec:\n  providerID: '"$provider_id" |
    kubectl_here --request-timeout 20s replace --force -f - > /dev/null
  [ ! -e /etc/mainstay/node-ip.sh ] ||
    kubectl_here --request-timeout 20s taint node "$4" --overwrite node.cloudprovider.kubernetes.io/uninitialized=true:NoSchedule > /dev/null
fi
grep -vF -e "- $webhooks" /etc/kubernetes/manifests/kube-apiserver.yaml > /etc/kubernetes/apiserver.mainstay-new
chmod 600 /etc/kubernetes/apiserver.mainstay-new
replace_file /etc/kubernetes/manifests/kube-apiserver.yaml /etc/kubernetes/apiserver.mainstay-new
# No client needs this API server yet, so it can skip its shutdown delay.
running=$(static_containers kube-apiserver) || die "the container runtime does not respond"
[ -z "$running" ] || crictl stop -t 0 $running > /dev/null
systemctl start kubelet.service
trap 'rm -f "$input"' EXIT
# not before it is known who may do what
deadline=$((SECONDS + 240))
until kubectl_here --request-timeout 5s get --raw '/api/v1/nodes?limit=1' > /dev/null 2> /run/mainstay/said; do
  [ $SECONDS -lt $deadline ] || die "$(failed_component; echo "the API server on this master did not come back: $(tail -n 1 /run/mainstay/said)")"
  sleep 0.25
done
remember_stage "$3" "$sha256_of_restore" 'done'
remove_hold
remember stage joined
