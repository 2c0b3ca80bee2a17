# Limits the time of a command. Unlike the program timeout, it also runs functions.
# Runs the command $2... for at most $1 seconds, and then kills all of its processes.
with_time_limit() (
  local status
  exec {ended}<> <(:)
  set -m +e
  { "${@:2}"; echo $? >&"$ended"; } < /dev/null &
  trap 'kill -KILL -- -$! 2> /dev/null; exit 143' HUP INT TERM
  read -r -t "$1" -u "$ended" status && exit "$status"
  kill -KILL -- -$! 2> /dev/null
  disown
  exit 124
)
