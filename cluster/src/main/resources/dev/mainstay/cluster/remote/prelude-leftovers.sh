# Removes what an earlier configuration left on the host.
# Lets packages start their services again, if an older Mainstay was interrupted while it installed packages.
forget_package_policy() {
  if grep -qs 'written by Mainstay while it installs packages' /usr/sbin/policy-rc.d; then rm -f /usr/sbin/policy-rc.d; fi
}
# Removes the metrics file $1.prom from every directory that publish_metrics may have used.
forget_metrics() { rm -f /var/lib/{mainstay/metrics,prometheus/node-exporter,node_exporter/textfile_collector}/"$1.prom" || true; }
# Removes the pod bridge of an earlier network if no pod uses it, because its address differs from the one that the new network assigns.
forget_idle_bridge() { [ -n "$(ls /sys/class/net/cni0/brif 2> /dev/null)" ] || ip link del cni0 2> /dev/null || true; }
