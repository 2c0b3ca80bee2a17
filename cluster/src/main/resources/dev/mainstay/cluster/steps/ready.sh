# Says whether this master's own API is ready.
# Needs: api/readiness
is_api_ready /etc/kubernetes/admin.conf https://127.0.0.1:6443 || die "the API server is not ready" 75
