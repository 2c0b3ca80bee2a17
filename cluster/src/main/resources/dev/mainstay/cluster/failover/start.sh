# Starts the node controller of a new cluster's first master, and waits for its first report.
# Needs: step-lock
one_at_a_time
systemctl start mainstay-node-failover.service
until [ -s /run/mainstay-node-failover.json ]; do
  [ $SECONDS -lt 120 ] || fail node-controller-does-not-start "the node controller does not start: $(journalctl -u mainstay-node-failover -n 3 -o cat)"
  sleep 0.25
done
