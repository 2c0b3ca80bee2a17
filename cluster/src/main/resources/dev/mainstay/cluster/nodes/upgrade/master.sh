# Upgrades this master, while the others serve. Standard input: MODE PATH BASE64 a line, kubeadm's configuration. $2: the version, as
# v1.37.2. $3: the node's full name. Then SHA256 DESTINATION, again and again: the new binaries, which wait among the artifacts. May be
# run again wherever it ended.
#
# kubeadm alone replaces one static pod after the other and waits for kubelet in between, for minutes. Here kubelet rests meanwhile, all
# static pods change at once, and kubeadm finds them as it wants them. A kubelet of another minor would restart them all anyhow.
# Needs: nodes/settings/kube-proxy admission clients components control-plane digest failures files health input kubelet-record hosts/delivery/artifacts running step-lock nodes/upgrade/begin nodes/upgrade/kubelet nodes/upgrade/kubelet-pause nodes/upgrade/pins nodes/upgrade/prepare nodes/upgrade/verify
take_input "$1"
one_at_a_time
version=$2 name=$3
shift 3
need_binaries "$@"
manifests=/etc/kubernetes/manifests
# what another upgrade left
case $(cat $work/version 2> /dev/null) in '' | "$version") ;; *) rm -rf $work ;; esac
begin_upgrade
prepare_master "$@"
lacking=$(lacking_patches $work/new)
[ -z "$lacking" ] || refuse_upgrade kubeadm-failed "$lacking
kubeadm $version did not apply /etc/mainstay/patches to the new static pods; nothing was stopped"
lasting_before=$(what_lasts)
if [ ! -e $work/ready ]; then
  rm -rf $work/old
  mkdir -p $work/old
  cp -p "$(last_good_config)" $work/old/config.yaml
  for component in $components; do cp -p $manifests/$component.yaml $work/old/; done
  [ ! -d /etc/mainstay/apiserver ] || cp -rp /etc/mainstay/apiserver $work/old/files
  for binary in kubelet kubectl; do keep_binary $binary $work/old/$binary; done
  pin_images_of $work/old/*.yaml
  sync -f $work
  touch $work/ready
fi
is_swapped() {
  local component
  for component in $components; do cmp -s $work/new/$component.yaml $manifests/$component.yaml || return 1; done
  [ "$(kubelet --version)" = "Kubernetes $version" ] && systemctl is-active -q kubelet.service
}
# Lays the manifest of $2 in folder $1 where kubelet reads it.
lay_manifest() {
  # not beside it: kubelet takes whatever lies there for a manifest
  install -m 600 "$1/$2.yaml" /etc/kubernetes/upgraded.mainstay-new
  replace_file $manifests/$2.yaml /etc/kubernetes/upgraded.mainstay-new
}
# Lays the files in folder $1 where the apiserver reads them.
lay_files() {
  local file
  for file in "$1"/*; do
    [ -f "$file" ] || continue
    mkdir -p /etc/mainstay/apiserver
    install -m 600 "$file" "/etc/mainstay/apiserver/${file##*/}.mainstay-new"
    replace_file "/etc/mainstay/apiserver/${file##*/}"
  done
}
if ! is_swapped; then
  rest_kubelet
  end_control_plane
  touch $work/swapped
  lay_files $work/files
  for component in $components; do lay_manifest $work/new $component; done
  install_new others "$@"
  restart_replaced
  lay_kubelet_config $work/settings/config.yaml
  wake_kubelet
fi
# where a run broke off in between
install_new others "$@"
restart_replaced
# Whether the version of etcd that this master had opens its data: not once all members have had a newer minor.
opens_in_old_etcd() {
  local data had
  data=$(etcdutl snapshot status /var/lib/etcd/member/snap/db -w json 2> /dev/null | sed -n 's/.*"version":"\([0-9]*[.][0-9]*\).*/\1/p')
  had=$(etcd_minor $work/old/etcd.yaml)
  [ "$(printf '%s\n' "$data" "$had" | sort -V | tail -n 1)" = "$had" ]
}
# Ends with $1, once this master has its old version again.
go_back() {
  local why component binary outcome="is healthy again"
  why=$(failed_component "$watched"; ! kubelet_ends || echo "the kubelet keeps exiting: $(kubelet_said)"; echo "$1")
  echo "rolling back to the old version: $why" >> $log
  rest_kubelet
  end_control_plane
  lay_files $work/old/files
  for component in $components; do
    if [ $component != etcd ] || opens_in_old_etcd; then lay_manifest $work/old $component; fi
  done
  for binary in kubelet kubectl; do
    install -m 755 $work/old/$binary /usr/local/bin/$binary.mainstay-new
    replace_file /usr/local/bin/$binary
  done
  lay_kubelet_config $work/old/config.yaml
  rm -f $old
  wake_kubelet
  deadline=$((SECONDS + 120))
  until api_serves; do
    [ $SECONDS -lt $deadline ] || { outcome="is still unhealthy"; break; }
    sleep 0.5
  done
  remember_what_kubelet_reads $manifests/etcd.yaml
  rm -rf $work
  fail upgrade-rolled-back "$why
this master is unhealthy with $version; it was rolled back to its old version and $outcome"
}
deadline=$((SECONDS + 180)) restarts=$(kubelet_restarts)
kubelet_ends() { [ $(($(kubelet_restarts) - restarts)) -ge 3 ]; }
until_true() {
  local what=$1 looked=$SECONDS
  shift
  until "$@"; do
    # that takes more of the processor than the question itself
    if [ $SECONDS -gt "$looked" ]; then
      if [ $SECONDS -ge $deadline ] || kubelet_ends || component_ends; then go_back "$what"; fi
      looked=$SECONDS
    fi
    sleep 0.2
  done
}
# Its proxy lets others come after two good answers, a second apart. kubeadm need not wait for the second.
api_is_ready() {
  case $(printf 'GET /readyz HTTP/1.0\r\nHost: kubernetes\r\n\r\n' | socat -t 5 - UNIX-CONNECT:/run/mainstay-proxy/patient.sock 2> /dev/null) in
    HTTP/*' 200 '*) ;;
    *) api_serves ;;
  esac
}
node_is_new() { kubectl_here wait --timeout 5s --for "jsonpath={.status.nodeInfo.kubeletVersion}=$version" "node/$name" > /dev/null 2>&1; }
# until then kubeadm takes this apiserver for an old one
pod_is_new() {
  case $(kubectl_here --request-timeout 3s -n kube-system get pod "kube-apiserver-$name" -o 'jsonpath={.spec.containers[0].image}' 2> /dev/null) in
    *":$version") ;;
    *) sleep 0.5; return 1 ;;
  esac
}
until_true "etcd is unhealthy" etcd_serves
watch_component kube-apiserver $work/swapped
until_true "the API server is not ready" api_is_ready
until_true "the kubelet does not report $version" node_is_new
# they may have ended while the apiserver was away, and wait for their next start
deadline=$((SECONDS + 180))
for component in kube-controller-manager kube-scheduler; do
  watch_component $component $work/swapped
  until_true "$component is unhealthy" controller_serves $component
done
# shellcheck disable=SC2086  # words
verify_running $components
# kubeadm cannot continue without the mirror pod. The master itself is healthy, so it keeps the new version whatever happens here.
deadline=$((SECONDS + 180)) next_dry_run=$((SECONDS + 30))
until pod_is_new; do
  rejection=
  if [ $SECONDS -ge $next_dry_run ]; then
    rejection=$(mirror_pod_rejection "$name" 2> /dev/null) || rejection=
    next_dry_run=$((SECONDS + 15))
  fi
  [ -z "$rejection" ] && [ $SECONDS -lt $deadline ] ||
    fail mirror-pod-missing "this master is healthy and stays on $version, but kubeadm cannot finish the upgrade without the mirror pod kube-apiserver-$name: ${rejection:-the kubelet has not created it}"
done
has=$(set -o pipefail; configuration_of_cluster | sed -n 's/^kubernetesVersion: //p')
before=$(digest < $config)
# the first master upgrades what the cluster has in common, too, and the last one its add-ons
how="apply -y"
[ "$has" != "$version" ] || how=node
failed=
# shellcheck disable=SC2086  # two words
kubeadm upgrade $how --config $work/upgrade.yaml > $log 2>&1 || failed=yes
# it took the settings of kubelet from the cluster, which may be those of the old version
lay_kubelet_config $work/settings/config.yaml
if [ "$(digest < $config)" != "$before" ] || ! systemctl is-active -q kubelet.service; then systemctl restart kubelet.service; fi
# copies of manifests, which kubeadm never takes away
rm -rf /etc/kubernetes/tmp
[ -z "$failed" ] || kubeadm_error $log
! grep -q 'addon: kube-proxy' $log || hasten_kube_proxy
remember_kubelet_settings $work/settings
remember_what_kubelet_reads
rm -rf $work
# a backup that began while etcd was away failed, and the next may be a day off
if systemctl is-failed -q mainstay-etcd-backup.service; then systemctl start --no-block mainstay-etcd-backup.service; fi
verify_upgraded "$lasting_before"
unpin_old_images "$version"
