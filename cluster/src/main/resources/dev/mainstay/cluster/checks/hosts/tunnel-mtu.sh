# Measures the largest packet that reaches the tunnel addresses $@, and prints it as tunnel_limits does. Changes nothing.
# Needs: mtu
set +e
! find_tunnel || tunnel_limits "$@"
