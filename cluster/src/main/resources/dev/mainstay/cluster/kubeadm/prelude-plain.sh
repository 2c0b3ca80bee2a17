# Functions for a node that kubeadm alone has set up.
# Runs kubectl against this master's API server, whose certificate may not contain 127.0.0.1.
kubectl_plain() {
  kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 --tls-server-name kubernetes --request-timeout 20s "$@"
}
# The directory with the files and ConfigMaps as they were before the adoption.
originals=/var/lib/mainstay/backup/before-adoption
# await MESSAGE COMMAND...: waits until the command succeeds. After three minutes, fails with the message and the command's last line.
await() {
  local said deadline=$((SECONDS + 180))
  until said=$("${@:2}" 2>&1); do
    [ $SECONDS -lt $deadline ] || die "$1: $(tail -n 1 <<< "$said")"
    sleep 0.5
  done
}
