# Reads files without starting a program. On a busy host, each start costs more than the reading.
# Sets $text to the file $1 without its NUL characters, or to its first $2 bytes. Fails if there is no such file, and ends the script if
# the file cannot be read.
read_text() {
  # After a read error, bash leaves the variable as it is.
  local unread=$'\1unread'
  text=$unread
  [ ! -f "$1" ] || { read -r -N "${2:-1000000000}" text < "$1"; } 2> /dev/null || true
  [ "$text" = "$unread" ] || return 0
  text=''
  [ -f "$1" ] || return 1
  echo "$1 cannot be read" >&"${failed_reads:-2}"
  kill -USR1 $$
  exit 74
}
# Sets the array $lines to the lines of the text $1 that are not empty.
split_lines() {
  local - IFS=$'\n'
  set -f
  # shellcheck disable=SC2206  # lines
  lines=($1)
}
