# Finds out why kubeadm, the kubelet or a control plane component failed.
# Needs: node
# Ends with what kubeadm said last of all in its log $1: its errors, or else its last lines. What a static pod of the control plane
# said before it ended comes first: it is the cause.
kubeadm_error() {
  local errors
  errors=$(sed -e 's/\x1b\[[0-9;]*m//g' -e '/^To see the stack trace/d' "$1" | grep -A 8 -E '^error|\[ERROR' | head -n 8) || true
  [ -n "$errors" ] || errors=$(tail -n 8 "$1")
  fail kubeadm-failed "$(failed_component ""; failed_kubelet; echo "$errors")"
}
# What kubelet said last where it ends by itself, again and again.
failed_kubelet() {
  local error
  [ -e /var/lib/kubelet/config.yaml ] && ! systemctl is-active -q kubelet.service || return 0
  error=$(kubelet_journal | kubelet_error)
  [ -z "$error" ] || echo "the kubelet keeps exiting: $error"
}
kubelet_journal() { journalctl -u kubelet.service -n 60 --no-pager -o cat 2> /dev/null; }
# The last error in what it wrote, from standard input.
kubelet_error() { sed -n 's/.*err=//p' | tail -n 1; }
# The last lines of the first component of the control plane that does not run, or was started again and again; the others end
# because of it. Nothing where all run. $1, unless it is empty: the only one that is looked at.
failed_component() {
  local component logs log pid
  for component in ${1:-etcd kube-apiserver kube-controller-manager kube-scheduler}; do
    [ -e /etc/kubernetes/manifests/$component.yaml ] || continue
    logs=$(ls -t /var/log/pods/kube-system_$component-*/$component/*.log 2> /dev/null) || true
    pid=$(static_process $component)
    if [ -n "$pid" ]; then
      [ "$(ps -o etimes= -p "$pid" 2> /dev/null || echo 0)" -lt 30 ] || continue
      # the first one of its pod: what ended before was another manifest's
      case ${logs%%$'\n'*} in */0.log) continue ;; esac
      # it has just been started again: what the one before said counts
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
