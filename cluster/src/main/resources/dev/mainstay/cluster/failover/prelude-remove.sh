# Removes fast failover from this host.
# Needs: leftovers units
# Deletes what a master's stopped service leaves behind.
forget_failover() {
  nft delete table inet mainstay-node-failover 2> /dev/null || true
  rm -f /run/mainstay-{mass-failure,dead-nodes,node-failover.json} /var/lib/mainstay/node-failover.json
  forget_metrics mainstay-failover
}
remove_failover() {
  stop_units mainstay-{api,node}-failover.service
  rm -rf /etc/systemd/system/{,*.wants/}mainstay-{api,node}-failover.service /etc/mainstay/{{api,node}-failover.sh,fence}
  forget_failover
}
