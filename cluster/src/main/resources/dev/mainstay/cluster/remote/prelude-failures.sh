# Finds out why kubeadm, the kubelet or a control plane component failed.
# Needs: node
# Fails with the errors in kubeadm's log $1, or with its last lines if it has no errors. If a control plane component or the kubelet keeps
# exiting, its output comes first, because that is the cause.
kubeadm_error() {
  local errors
  errors=$(sed -e 's/\x1b\[[0-9;]*m//g' -e '/^To see the stack trace/d' "$1" | grep -A 8 -E '^error|\[ERROR' | head -n 8) || true
  [ -n "$errors" ] || errors=$(tail -n 8 "$1")
  fail kubeadm-failed "$(failed_component ""; failed_kubelet; echo "$errors")"
}
# Prints the kubelet's last error if the kubelet keeps exiting.
failed_kubelet() {
  local error
  [ -e /var/lib/kubelet/config.yaml ] && ! systemctl is-active -q kubelet.service || return 0
  error=$(kubelet_journal | kubelet_error)
  [ -z "$error" ] || echo "the kubelet keeps exiting: $error"
}
kubelet_journal() { journalctl -u kubelet.service -n 60 --no-pager -o cat 2> /dev/null; }
# Prints the end of the kubelet's log. An indented line continues a value, which may be a pod's command with a password.
kubelet_last_lines() { kubelet_journal | sed '/^[[:space:]]/d' | tail -n 3; }
# Prints the last error in the kubelet log on standard input.
kubelet_error() { sed -n 's/.*err=//p' | tail -n 1; }
# Prints the last log lines of the first control plane component that is not running or keeps restarting. The later components exit because
# of that one. Prints nothing if all are running. $1, unless it is empty: the only component to check.
failed_component() {
  local component logs log pid
  for component in ${1:-etcd kube-apiserver kube-controller-manager kube-scheduler}; do
    [ -e /etc/kubernetes/manifests/$component.yaml ] || continue
    logs=$(ls -t /var/log/pods/kube-system_$component-*/$component/*.log 2> /dev/null) || true
    pid=$(static_process $component)
    if [ -n "$pid" ]; then
      [ "$(ps -o etimes= -p "$pid" 2> /dev/null || echo 0)" -lt 30 ] || continue
      # This is the first container of its pod, so any earlier exits belong to another manifest.
      case ${logs%%$'\n'*} in */0.log) continue ;; esac
      # The component has just restarted, so the error is in the previous log.
      logs=$(sed 1d <<< "$logs")
    fi
    for log in $logs; do
      [ -s "$log" ] || continue
      echo "$component keeps exiting. Its last log lines:"
      tail -n 3 "$log" | cut -d' ' -f4- | cut -c1-500
      return 0
    done
  done
}
