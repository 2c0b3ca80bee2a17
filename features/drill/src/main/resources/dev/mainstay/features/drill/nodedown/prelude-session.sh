# Functions for scripts that run for as long as a drill measures.
# Needs: test-pods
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
