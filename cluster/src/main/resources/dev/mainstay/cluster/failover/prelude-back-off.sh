# Ends the restart back-off of the control plane after a partition. The kubelet would wait for up to five minutes.
# Needs: node upkeep/locks
leaderless_checks=0 recovery_checks=0
# Call this regularly, and every five seconds while a counter is positive. $1: the exit status of a request to this master's API server.
end_back_off() {
  local health component
  [ "$1" != 0 ] || [ $((leaderless_checks + recovery_checks)) -gt 0 ] || return 0
  health=$(socat -t 1 - TCP:127.0.0.1:2381,shut-none <<< $'GET /health HTTP/1.0\r\n\r' 2> /dev/null)
  [[ $health != *'NO LEADER'* ]] || leaderless_checks=$((leaderless_checks + 1))
  [[ $health = *'"health":"true"'* ]] || return 0
  # A component that started without a quorum may still exit after the quorum is back.
  [ $leaderless_checks -lt 9 ] || recovery_checks=6
  leaderless_checks=0
  [ $recovery_checks -gt 0 ] || return 0
  recovery_checks=$((recovery_checks - 1))
  for component in kube-apiserver kube-controller-manager kube-scheduler; do
    [ -e /etc/kubernetes/manifests/$component.yaml ] && [ -z "$(static_process $component)" ] && ! is_interrupted || continue
    flock -n /run/mainstay/step.lock systemctl try-restart kubelet.service || return 0
    echo "etcd has a quorum again. Restarted the kubelet, so that $component starts without a delay."
    recovery_checks=0
    return 0
  done
}
