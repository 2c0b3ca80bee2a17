# The lock that serializes the steps on a host.
# Steps on one host wait for each other, also for one that lost its control machine and runs on.
# $1: for how many seconds, ten minutes if it is not there.
one_at_a_time() {
  mkdir -p /run/mainstay
  exec 8>/run/mainstay/step.lock
  flock -w "${1:-600}" 8 || fail host-busy "a step of an earlier run has held /run/mainstay/step.lock for ${1:-600} seconds"
}
