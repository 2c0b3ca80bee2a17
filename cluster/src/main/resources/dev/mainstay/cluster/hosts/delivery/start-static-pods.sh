# Restarts the kubelet after missing images were imported, and waits up to two minutes for this master's API server. Without the restart
# the kubelet waits for its image pull back-off, which grows to five minutes. A timeout is no failure: etcd may still need other masters.
# Needs: health step-lock
one_at_a_time
! api_serves || exit 0
systemctl restart kubelet.service
deadline=$((SECONDS + 120))
until api_serves || [ $SECONDS -ge $deadline ]; do sleep 0.5; done
