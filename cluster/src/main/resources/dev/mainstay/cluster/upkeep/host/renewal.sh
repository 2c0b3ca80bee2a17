# Renews this node's certificates when they are due. mainstay-renewal.timer runs it every minute on every node.
#
# A certificate is due for the last part of its validity, called its window. A master takes fewer precautions as the window closes, because
# an expired certificate is worse than a risky renewal:
#   first half    it needs the lock in etcd, and all reachable masters must be healthy
#   second half   it needs only the lock in etcd
#   last sixth    it needs nothing; this includes expired certificates, with which etcd has no quorum
# A master never renews while a command holds the cluster lock.
# Needs: certificates/kubelet certificates/recovery-token certificates/renew expiry health node-names step-lock upkeep/approve upkeep/locks
validity=@VALIDITY@
kubelet_validity=@KUBELET_VALIDITY@
networks=(@NETWORKS@)
state=/var/lib/mainstay/renewal
config=/run/mainstay/renewal.yaml
bootstrap=/etc/kubernetes/bootstrap-kubelet.conf
# Each task runs in a process of its own, which releases the task's locks. This exit status is not a failure.
WAITING=75

is_master() { [ "$(identity role)" = master ]; }
# Asks for the next check in a few seconds instead of a minute.
check_again_soon() { touch /run/mainstay/renewal-soon; }
# Whether file $1 is more than $2 minutes old, or missing.
is_older() { [ -z "$(find "$1" -mmin "-$2" 2> /dev/null)" ]; }
postpone() { die "$1" $WAITING; }
renewed() {
  echo "$1"
  date +%s > $state/last-renewal
}
# Sets $left, the seconds until the certificate in file $1 expires, and $window. $2: as for renewal_window. Fails if there is no certificate.
read_period() {
  local start end
  read -r _ start end < <(grep -m 1 "^$1 " <<< "$periods") || return 1
  left=$((end - EPOCHSECONDS))
  # The clock was ahead when it was issued.
  [ "$start" -le $EPOCHSECONDS ] || left=0
  window=$(renewal_window "$start" "$end" "$2")
}
# Fails unless the CA with the files $1.crt and $1.key can sign now. That also stops a renewal while the clock is far off.
require_ca() {
  local left window
  [ -s "/etc/kubernetes/$1.key" ] || die "certificates are due, but the CA key /etc/kubernetes/$1.key is not on this master"
  read_period "/etc/kubernetes/$1.crt" 3 && [ $left -gt 0 ] || die "certificates are due, but the CA /etc/kubernetes/$1.crt is not valid at the host's current time"
}
write_config() {
  cat > $config << CONFIG
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: "$(sed -n 's/^ *- --advertise-address=//p' /etc/kubernetes/manifests/kube-apiserver.yaml)"}
nodeRegistration: {name: "$(own_name)", criSocket: "unix:///run/containerd/containerd.sock"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short)
networking: {serviceSubnet: "${networks[0]}"}
encryptionAlgorithm: ECDSA-P256
certificateValidityPeriod: $validity
CONFIG
}
# Keeps commands away from this host, and makes sure that none has changed the certificates since they were read.
lock_host() {
  if is_master && ! take_cluster_lock "certificate renewal"; then
    check_again_soon
    postpone "a command holds the cluster lock"
  fi
  one_at_a_time 60
  [ "$(validity_periods)" = "$periods" ] || { check_again_soon; exit 0; }
}

# Lets the kubelet of a worker request a client certificate with the recovery token.
bootstrap_kubelet() {
  local token
  token=$(cat $recovery_token_file 2> /dev/null) || die "the kubelet's client certificate has expired, and this worker has no recovery token"
  lock_host
  (umask 077 && cat > $bootstrap.mainstay-new) << CONFIG
apiVersion: v1
kind: Config
clusters:
- name: cluster
  cluster:
    server: $(sed -n '/^ *server: /{s///p;q}' /etc/kubernetes/kubelet.conf)
    certificate-authority-data: $(base64 -w0 < /etc/kubernetes/pki/ca.crt)
users: [{name: recovery, user: {token: "$token"}}]
contexts: [{name: recovery, context: {cluster: cluster, user: recovery}}]
current-context: recovery
CONFIG
  if cmp -s $bootstrap $bootstrap.mainstay-new; then
    rm $bootstrap.mainstay-new
  else
    replace_file $bootstrap
    systemctl restart kubelet.service
  fi
  is_older $bootstrap 5 || check_again_soon
  postpone "the kubelet's client certificate has expired, and the kubelet is waiting for a master to approve a new one"
}
renew_kubelet_client() {
  local pair
  read_period $kubelet_pki/kubelet-client-current.pem 20 || return 0
  if [ $left -ge $window ]; then
    grep -qs 'name: recovery' $bootstrap || return 0
    lock_host
    rm $bootstrap
    # The kubelet's requests failed while it had no certificate, and it would repeat them only after a long back-off.
    reload_kubelet
    renewed "The kubelet has received a new client certificate."
  elif is_master; then
    require_ca pki/ca
    lock_host
    write_config
    pair=$(sign_kubelet_client $config "$(own_name)" $kubelet_validity)
    install_kubelet_pair client <<< "$pair"
    reload_kubelet
    renewed "Renewed the kubelet's client certificate."
  elif [ ! -L $kubelet_pki/kubelet-client-current.pem ]; then
    # A copy has replaced the symbolic link, and the kubelet cannot store a new certificate without the link.
    lock_host
    install_kubelet_pair client < $kubelet_pki/kubelet-client-current.pem
    check_again_soon
  elif [ $left -le 0 ]; then
    bootstrap_kubelet
  else
    # A kubelet rotates an overdue certificate when it starts.
    if is_older $state/kubelet-restarted 1440; then
      lock_host
      touch $state/kubelet-restarted
      reload_kubelet
    fi
    postpone "the kubelet has not rotated its client certificate, which is replaced as soon as it expires"
  fi
}
renew_kubelet_server() {
  read_period $kubelet_pki/kubelet.crt 3 && [ $left -lt $window ] || return 0
  lock_host
  discard_kubelet_server_pair
  reload_kubelet
  renewed "Renewed the kubelet's self-signed serving certificate."
}

# Postpones the renewal unless every other master is healthy or unreachable. A lost master must not make the others' certificates expire.
require_healthy_masters() {
  local members member
  members=$(other_members) || postpone "etcd does not respond"
  for member in $members; do
    [ "$(state_of_master "$member")" != unhealthy ] || postpone "the master $member is unhealthy"
  done
}
renew_control_plane() {
  local name names=() present=0 sixths=6 answer=serve
  for name in "${kubeadm_certificates[@]}"; do
    read_period "/etc/kubernetes/$(certificate_file "$name")" 3 || continue
    present=$((present + 1))
    [ $left -ge $((window + 90)) ] || names+=("$name")
    [ $left -ge $((window + 90)) ] || [ $left -le 0 ] || [ $window -gt 600 ] || check_again_soon
    [ $((6 * left)) -ge $((sixths * window)) ] || sixths=$((left > 0 ? 6 * left / window : 0))
  done
  if [ $sixths = 6 ]; then
    [ -e $state/unfinished ] || return 0
    # The last renewal was interrupted or failed, so a component may still use an old certificate.
    lock_host
    load_certificates serve
    rm $state/unfinished
    return 0
  fi
  for name in "${names[@]}"; do require_ca "$(ca_of "$name")"; done
  if [ $sixths = 0 ]; then
    answer=alone
  else
    take_etcd_lock 20 || postpone "the lock in etcd is not available"
    if [ $sixths -ge 3 ]; then require_healthy_masters; fi
  fi
  lock_host
  write_config
  [ ${#names[@]} != $present ] || names=(all)
  touch $state/unfinished
  renew_master $config $answer "${names[@]}"
  rm $state/unfinished
  renewed "Renewed certificates: ${names[*]}."
}

# After an outage, the kubelets may need new certificates as soon as the API server is ready.
check_again_after_boot() { is_older /run/mainstay/renewal-started 3 || check_again_soon; }
serve_kubelets() {
  local silent
  # An apply approves requests itself.
  ! is_cluster_locked || return 0
  [ "$(relay)" = 200 ] || { check_again_after_boot; return 0; }
  silent=$(silent_nodes) || { check_again_soon; postpone "the API server does not respond"; }
  if [ -n "$silent" ]; then
    check_again_after_boot
    publish_recovery_tokens <<< "$silent"
  fi
  approve_requests "$silent" "${networks[@]}"
}

# Runs every task once, and records "TIME RESULT MESSAGE" for the status command.
check() {
  local task tasks=(renew_kubelet_client renew_kubelet_server) status result=ok message='' errors=/run/mainstay/renewal-errors
  if is_master; then tasks+=(renew_control_plane serve_kubelets); fi
  for task in "${tasks[@]}"; do
    status=0
    timeout 10m bash "$0" "$task" 2> $errors || status=$?
    case $status:$result in
      0:*) continue ;;
      "$WAITING":ok) result=waiting ;;
      "$WAITING":* | *:failed) continue ;;
      *) result=failed ;;
    esac
    message=$(grep -v '^mainstay-error: ' $errors | tr '\n' ' ' | cut -c1-400)
    message=${message:-$task exited with status $status}
  done
  [ "$(cut -d' ' -f2- $state/last-run 2> /dev/null)" = "$result $message" ] || [ $result = ok ] || echo "Renewal: $result: $message"
  echo "$EPOCHSECONDS $result $message" > $state/last-run.new
  mv -f $state/last-run.new $state/last-run
}

[ "$(cat /etc/mainstay/stage 2> /dev/null)" = provisioned ] && ! is_interrupted || exit 0
mkdir -p $state /run/mainstay
case ${1:-} in
  '')
    [ -e /run/mainstay/renewal-started ] || touch /run/mainstay/renewal-started
    # Each check reads this file again, because an apply may replace it.
    while rm -f /run/mainstay/renewal-soon && bash "$0" check && [ -e /run/mainstay/renewal-soon ]; do sleep 3; done
    ;;
  check) check ;;
  *)
    command -v openssl > /dev/null || die "openssl is not installed"
    periods=$(validity_periods)
    "$1"
    ;;
esac
