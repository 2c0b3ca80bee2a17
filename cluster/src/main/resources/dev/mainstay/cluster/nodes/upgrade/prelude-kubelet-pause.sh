# Stops the kubelet for a while, with a timer that starts it again if the script is killed.
# Needs: units
back=mainstay-kubelet-back
forget_timer() {
  stop_units $back.timer $back.service
  systemctl reset-failed $back.timer $back.service 2> /dev/null || true
}
# Stops the kubelet. It starts again no matter how this script exits.
rest_kubelet() {
  forget_timer
  systemd-run --quiet --unit $back --on-active 5min systemctl start kubelet.service 8>&-
  # shellcheck disable=SC2154  # a script without input does not set it
  trap 'rm -f "${input:-}"; systemctl start kubelet.service' EXIT
  systemctl stop kubelet.service
}
wake_kubelet() {
  # Kubernetes 1.35 removed this kubelet flag. kubeadm removes it too, but only at a point where the kubelet must already be running.
  ! grep -qs -e --pod-infra-container-image /var/lib/kubelet/kubeadm-flags.env ||
    sed -i -E 's/ ?--pod-infra-container-image=[^ "]*//' /var/lib/kubelet/kubeadm-flags.env
  systemctl start kubelet.service
  trap 'rm -f "${input:-}"' EXIT
  forget_timer
}
