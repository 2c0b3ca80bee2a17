# Stops managing this node. Everything that the cluster needs to run stays. $1: its role.
# Needs: kubeadm/plain certificates/recovery-token clients failover/remove leftovers network/firewall/remove ownership proxy step-lock units hosts/remove-autopilot hosts/remove-volume-backup hosts/remove-volume-cleanup
one_at_a_time
remove_autopilot
[ "$1" != master ] || kubectl_here --request-timeout 20s -n kube-system delete configmap mainstay --ignore-not-found > /dev/null
for name in etcd-backup renewal defrag metrics repair shutdown; do
  stop_units "mainstay-$name".{timer,service}
  rm -f /etc/systemd/system/{,*.wants/}"mainstay-$name".{timer,service} "/etc/mainstay/$name.sh"
done
rm -f /etc/systemd/system/kubelet.service.d/20-mainstay-start.conf /etc/mainstay/stop-hung-apiserver.sh
# It would block the nodes that the owner adds.
remove_firewall
remove_failover
remove_volume_tools
remove_volume_cleanup
# A controller that still runs creates these again, so the last master's deletion counts.
if [ "$1" = master ]; then
  kubectl_here --request-timeout 20s -n kube-node-lease delete --ignore-not-found {cluster,}role{,binding}/mainstay:node-controller > /dev/null
  kubectl_here --request-timeout 20s -n kube-system delete --ignore-not-found configmap/mainstay-{fencing,wireguard} role{,binding}/mainstay:wireguard > /dev/null
fi
if grep -q '^# BEGIN failover' /etc/mainstay/haproxy.cfg; then
  sed '/^# BEGIN failover/,/^# END failover/d' /etc/mainstay/haproxy.cfg > /run/mainstay/haproxy.cfg
  check_proxy_config /run/mainstay/haproxy.cfg
  take_proxy_config
fi
systemctl daemon-reload
systemctl reset-failed 'mainstay-*' 2> /dev/null || true
forget_metrics mainstay-etcd-backup
forget_metrics mainstay-node
rm -f $recovery_token_file /etc/mainstay/etcd-bucket.conf
# A later adoption makes its own copy.
[ ! -d $originals ] || mv -T $originals "$originals-$(date -u -r $originals +%Y%m%dT%H%M%SZ)"
echo released > $unmanaged
sync -d $unmanaged /etc/mainstay
rm -rf /var/lib/mainstay/autopilot
rm -f /etc/mainstay/stage /var/lib/mainstay/runs
