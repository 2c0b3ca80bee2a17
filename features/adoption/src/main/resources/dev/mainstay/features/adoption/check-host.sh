# Verifies a node that has just switched to Mainstay's containerd, kubelet and local proxy. $1: the URL of the cluster's endpoint.
# Needs: kubeadm/plain node hosts/delivery/artifacts step-lock
one_at_a_time
# A released node already had the units, so its services may still run the binaries that were replaced.
restart_replaced
runtime_is_ready() {
  local problems
  problems=$(crictl info -o go-template --template '{{range .status.conditions}}{{if not .status}}{{.type}}: {{.message}}{{"\n"}}{{end}}{{end}}') &&
    ! grep -E '^(Runtime|Network)Ready' <<< "$problems"
}
kubelet_is_healthy() {
  local port
  port=$(sed -n 's/^healthzPort: //p' /var/lib/kubelet/config.yaml)
  printf 'GET /healthz HTTP/1.0\r\n\r\n' | timeout 5 socat -t 0 -,ignoreeof "TCP:127.0.0.1:${port:-10248}" | grep -q '^HTTP.* 200 ' ||
    { journalctl -u kubelet.service -n 20 --no-pager -o cat | grep err=; return 1; }
}
await "containerd is not ready" runtime_is_ready
await "the kubelet is not healthy" kubelet_is_healthy
await "the API does not respond through the local proxy" \
  kubectl --kubeconfig /etc/kubernetes/kubelet.conf --server "$1" --tls-server-name kubernetes --request-timeout 5s get --raw /readyz
# Until it restarts, etcd has a copy of /etc/hosts from before the adoption. It must resolve the other members before they get names.
etcd=$(static_process etcd)
if [ -n "$etcd" ] && ! cmp -s /etc/hosts "/proc/$etcd/root/etc/hosts"; then cat /etc/hosts > "/proc/$etcd/root/etc/hosts"; fi
