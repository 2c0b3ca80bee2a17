# Says whether the API answers through this node's own local proxy, and on a master whether its own apiserver is ready; and prints the
# networks that it has routes to, "route NETWORK" each.
# Needs: api/readiness health
[ ! -f /etc/kubernetes/admin.conf ] || api_serves || die "the API server is not ready" 75
for kubeconfig in /etc/kubernetes/admin.conf /etc/kubernetes/kubelet.conf; do
  [ -f $kubeconfig ] || continue
  server=$(sed -n 's/^ *server: //p' $kubeconfig | head -n 1)
  case $server in
    https://127.0.0.1:6443) continue ;; # a master's kubelet speaks to its own apiserver
  esac
  is_api_ready $kubeconfig || die "$server does not respond through the local proxy" 75
  { ip route show; ip -6 route show; } 2> /dev/null | awk '$1 ~ /\// {print "route " $1}'
  exit 0
done
die "no kubeconfig points to the local proxy" 75
