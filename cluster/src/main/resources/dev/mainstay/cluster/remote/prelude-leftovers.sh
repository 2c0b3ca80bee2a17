# Removes what an earlier configuration left on the host.
# Lets packages start their services again, where an older Mainstay broke off while it installed some.
forget_package_policy() {
  if grep -qs 'written by Mainstay while it installs packages' /usr/sbin/policy-rc.d; then rm -f /usr/sbin/policy-rc.d; fi
}
# Takes away what the script that backs etcd up said for node_exporter, in each of its folders.
forget_backup_metrics() {
  rm -f /var/lib/mainstay/metrics/mainstay-etcd-backup.prom /var/lib/prometheus/node-exporter/mainstay-etcd-backup.prom \
    /var/lib/node_exporter/textfile_collector/mainstay-etcd-backup.prom || true
}
# Takes away a bridge of pods that an earlier network left and nobody uses: it has another address than the new one gives it.
forget_idle_bridge() { [ -n "$(ls /sys/class/net/cni0/brif 2> /dev/null)" ] || ip link del cni0 2> /dev/null || true; }
