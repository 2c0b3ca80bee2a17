# Says whether this master serves: its etcd member is healthy and its API ready, as the local proxies see it, which refuse an
# ended certificate of the API.
# Needs: clients health
etcdctl_here endpoint health --command-timeout 2s > /dev/null 2>&1 || die "the etcd member is unhealthy" 75
api_serves || die "the API server is not ready" 75
