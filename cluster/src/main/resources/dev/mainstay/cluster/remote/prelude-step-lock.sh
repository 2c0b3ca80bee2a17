# The lock that serializes the steps on a host.
# Waits until no other step runs on this host. That includes a step that lost its connection to the control machine and is still running.
# $1: the timeout in seconds; ten minutes by default. Other arguments are options of flock.
one_at_a_time() {
  mkdir -p /run/mainstay
  exec 8>/run/mainstay/step.lock
  flock "${@:2}" -w "${1:-600}" 8 || fail host-busy "a step of an earlier run has held /run/mainstay/step.lock for ${1:-600} seconds"
}
