# Starts this master on its restored data, once every master has its own; waits until its etcd and API answer. $1: the
# restore's id. Then the full names of the masters that begin before this one. Prints what took how long.
# Needs: restore step-lock
one_at_a_time
read_stage
[ "$restore" = "$1" ] || die "the restored data ($1) is not prepared on this host"
case $stage in
  done) exit 0 ;;
  swapped | started) ;;
  *) die "this master has not switched to the restored data yet" ;;
esac
await_members "${@:2}"
remember_stage "$1" "$sha256_of_restore" started
start_control_plane
