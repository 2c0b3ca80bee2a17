# Starts the node controller, and does its short steps that need this master's keys. The controller itself reads none of them.
# Needs: certificates/agent clients node upkeep/locks
settings='@SETTINGS@'
fence=/etc/mainstay/fence

run_controller() {
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  exec /usr/local/lib/mainstay/java/bin/java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xms24m -Xmn8m -Xmx384m -XX:MinHeapFreeRatio=20 \
    -XX:MaxHeapFreeRatio=40 -XX:+ExitOnOutOfMemoryError -XX:-UsePerfData -XX:ActiveProcessorCount=2 \
    -cp '/usr/local/lib/mainstay/controller/lib/*' dev.mainstay.controller.Main "$settings" "$@"
}
install_role() {
  kubectl_here --request-timeout 20s apply --server-side --force-conflicts --field-manager mainstay --validate=false -f - << 'YAML'
@ROLE@
YAML
}
# Runs the user's fence script for the node $1 with the address $2.
power_off() {
  local log=/var/lib/mainstay/log/fence.log interpreter=(bash) command
  [ "$(head -c 2 $fence/script)" != '#!' ] || read -ra interpreter < <(head -n 1 $fence/script | cut -c3-)
  command=("$(command -v timeout)" -k 5s 60s "${interpreter[@]}" "$fence/script" "$1")
  MAINSTAY_CLUSTER=$(identity cluster)
  export MAINSTAY_CLUSTER MAINSTAY_NODE=$1 MAINSTAY_ADDRESS=$2
  mkdir -p ${log%/*}
  # The output may contain secrets.
  install -m 600 /dev/null $log
  # shellcheck disable=SC2016  # the inner shell expands it
  bash -c '. "$0" && exec "$@"' $fence/env "${command[@]}" < /dev/null > $log 2>&1
}
# Restarts the kubelet if a component of the control plane is not running, and prints the name of that component.
end_back_off() {
  local component
  for component in kube-apiserver kube-controller-manager kube-scheduler; do
    [ -e /etc/kubernetes/manifests/$component.yaml ] && [ -z "$(static_process $component)" ] && ! is_interrupted || continue
    mkdir -p /run/mainstay
    if flock -n /run/mainstay/step.lock systemctl try-restart kubelet.service; then echo $component; fi
    return
  done
}

case ${1:-} in
  '' | fence) run_controller "$@" ;;
  credentials) issue_credentials mainstay:node-controller ;;
  role) install_role ;;
  power-off) power_off "$2" "$3" ;;
  forget-api-server) etcdctl_here del --command-timeout 3s "/registry/masterleases/$2" ;;
  end-back-off) end_back_off ;;
  *) die "unknown step: $1" 2 ;;
esac
