# Removes fast failover from this host.
# Needs: leftovers units
# Each service deletes its nftables rules when it stops.
remove_failover() {
  stop_units mainstay-{api,node}-failover.service
  rm -rf /etc/systemd/system/{,*.wants/}mainstay-{api,node}-failover.service /etc/mainstay/{{api,node}-failover.sh,fence}
  forget_metrics mainstay-failover
}
