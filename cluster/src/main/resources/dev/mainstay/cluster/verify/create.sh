# Creates the objects on standard input in the namespace $2.
# Needs: clients input
take_input "$1"
# This timer cleans up if the control machine disappears.
systemctl is-active -q "$2.timer" || systemd-run -q --collect --unit "$2" --on-active 10min --timer-property RemainAfterElapse=no \
  "$(command -v kubectl)" --kubeconfig /etc/kubernetes/admin.conf --cache-dir "$KUBECACHEDIR" \
  delete namespace "$2" --ignore-not-found --wait=false
kubectl_here --request-timeout 40s -n "$2" create --validate=false -f "$input" > /dev/null
