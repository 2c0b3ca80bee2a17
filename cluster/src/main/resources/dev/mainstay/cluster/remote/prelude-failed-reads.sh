# Keeps an inspection from reporting something as absent because it could not be read. "set -e" cannot do that, because missing files are
# normal, and because it misses failures in pipelines and command substitutions.
# Makes the script fail if one of these programs is killed, cannot start, or cannot read a file that exists.
stop_on_failed_reads() {
  local program
  exec {failed_reads}>&2
  trap 'exit 74' USR1
  for program in awk base64 basename cat cut df find flock grep head ip ls openssl paste pgrep sed sha256sum sort stat systemctl tail tr xargs; do
    ! type -P $program > /dev/null || eval "$program() { command $program \"\$@\" || judge_failure \$? $program \"\$@\"; }"
  done
}
# judge_failure STATUS PROGRAM ARGUMENT...: returns the status, and ends the whole script unless it is a normal result.
judge_failure() {
  local status=$1 argument file=''
  # 141 means that the reader of a pipe has stopped early.
  case $2:$status in *:141 | awk:1 | grep:1 | flock:1 | openssl:1 | xargs:12[37]) return "$status" ;; esac
  if [ "$status" -lt 125 ] && [ "$2" != base64 ]; then
    for argument in "${@:3}"; do
      [[ $argument = /* && $argument != *[$' \n']* ]] || continue
      [ -e "$argument" ] && [ ! -d "$argument" ] && [[ $argument != /proc/* ]] || return "$status"
      file=${file:-$argument}
    done
    [ -n "$file" ] || return "$status"
  fi
  echo "$2 failed with exit status $status${file:+ while reading files such as $file}" >&"$failed_reads"
  kill -USR1 $$
  return "$status"
}
