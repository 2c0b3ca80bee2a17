# Says whether this master's own API is ready.
# Needs: clients
[ "$(kubectl_here --request-timeout 5s get --raw /readyz 2>&1)" = ok ] || die "the API server is not ready" 75
