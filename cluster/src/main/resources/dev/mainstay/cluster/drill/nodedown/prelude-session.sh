# Functions for scripts that run for as long as a drill measures.
# Runs a command until standard input ends. The timeout ends its process group if the control machine disappears.
while_connected() {
  local status
  timeout 20m "$@" < /dev/null &
  child=$!
  trap 'kill $child 2> /dev/null || true' EXIT
  while kill -0 $child 2> /dev/null; do
    status=0
    read -r -t 1 _ || status=$?
    [ $status -gt 128 ] || return 0
  done
  die "$1 exited unexpectedly"
}
# Prints the process ID of the only container of pod $2 in namespace $1.
process_of_pod() {
  local container
  container=$(timeout 20 crictl ps -q --state running --label "io.kubernetes.pod.namespace=$1" --label "io.kubernetes.pod.name=$2")
  [ -n "$container" ] || die "the pod $1/$2 is not running on this host"
  timeout 20 crictl inspect -o go-template --template '{{.info.pid}}' "$container"
}
