# Upgrades this worker. Standard input: MODE PATH BASE64 a line, kubeadm's configuration. $2: the
# version, as v1.37.2. $3: the node's full name. Then SHA256 DESTINATION, again and again: the new binaries, which wait among the
# artifacts. May be run again wherever it ended.
# Needs: failures files input hosts/delivery/artifacts step-lock nodes/upgrade/begin nodes/upgrade/kubelet nodes/upgrade/kubelet-pause nodes/upgrade/pins nodes/upgrade/verify
take_input "$1"
one_at_a_time
version=$2 name=$3
shift 3
need_binaries "$@"
begin_upgrade
lasting_before=$(what_lasts)
if [ ! -e $work/kubelet ]; then
  cp -p "$(last_good_config)" $work/config.yaml
  keep_binary kubelet $work/kubelet
fi
install_new kubeadm "$@"
make_kubelet_config $work/settings
failed=
kubeadm upgrade node --config $work/upgrade.yaml > $log 2>&1 || failed=yes
# it took the settings of kubelet from the cluster, which may be those of the new version
lay_kubelet_config $work/config.yaml
[ -z "$failed" ] || { systemctl start kubelet.service; kubeadm_error $log; }
rest_kubelet
install_new others "$@"
restart_replaced
lay_kubelet_config $work/settings/config.yaml
wake_kubelet
deadline=$((SECONDS + 120)) restarts=$(kubelet_restarts)
# a watch: one kubectl after the other would take the processor from kubelet
becomes_ready() {
  grep -qxF "$version True" <(exec 8>&- 2> /dev/null; exec kubectl --kubeconfig /etc/kubernetes/kubelet.conf --request-timeout 5s get nodes --watch \
    --field-selector "metadata.name=$name" -o 'jsonpath={.status.nodeInfo.kubeletVersion} {.status.conditions[?(@.type=="Ready")].status}{"\n"}')
}
until becomes_ready; do
  if [ $SECONDS -ge $deadline ] || [ $(($(kubelet_restarts) - restarts)) -ge 3 ]; then
    why=$(kubelet_said)
    install -m 755 $work/kubelet /usr/local/bin/kubelet.mainstay-new
    replace_file /usr/local/bin/kubelet
    lay_kubelet_config $work/config.yaml
    rm -f $old
    systemctl restart kubelet.service
    rm -rf $work
    fail upgrade-rolled-back "$why
the node did not become Ready with kubelet $version, so it was rolled back to its old version"
  fi
  sleep 0.2
done
remember_kubelet_settings $work/settings
rm -rf /etc/kubernetes/tmp $work
verify_upgraded "$lasting_before"
unpin_old_images "$version"
