# Prints "SUBJECT MESSAGE" for each request that admission control would reject. Changes nothing. $1: this master's full name. The other
# arguments are the subjects to try: control-plane, kube-proxy, coredns, flannel.
# Needs: admission
name=$1
shift
# Runs the command after the subject $1 in the background: a webhook that does not respond takes up to 30 seconds per request.
try() {
  { said=$("${@:2}"); [ -z "$said" ] || echo "$1 $said"; } &
  requests+=($!)
}
requests=()
for subject; do
  case $subject in
    control-plane)
      try "$subject" mirror_pod_rejection "$name"
      try "$subject" update_rejection kube-system configmap/kubeadm-config
      ;;
    kube-proxy)
      try "$subject" workload_pod_rejection kube-system daemonset/kube-proxy daemon-set-controller
      try "$subject" update_rejection kube-system daemonset/kube-proxy
      ;;
    coredns)
      try "$subject" workload_pod_rejection kube-system deployment/coredns replicaset-controller
      try "$subject" update_rejection kube-system deployment/coredns
      ;;
    flannel) try "$subject" workload_pod_rejection kube-flannel daemonset/kube-flannel-ds daemon-set-controller ;;
  esac
done
for request in "${requests[@]}"; do wait "$request"; done
