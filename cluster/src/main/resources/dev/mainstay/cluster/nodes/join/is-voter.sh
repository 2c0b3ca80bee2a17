# Succeeds if this host's etcd member is a voter that serves clients. Changes nothing.
# Needs: health
[[ $(etcd_says /health) = *'"health":"true"'* && $(etcd_says /metrics) = *$'\netcd_server_is_learner 0'* ]]
