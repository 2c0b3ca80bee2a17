# Inspects processes without starting a program.
# Sets $age to the seconds since the process $1 started. Fails if it has exited.
find_age() {
  local line uptime
  [ -n "$1" ] && { read -r line < "/proc/$1/stat" && read -r uptime _ < /proc/uptime; } 2> /dev/null || return
  # shellcheck disable=SC2086  # words
  set -- ${line##*) }
  age=$((${uptime%.*} - ${20} / 100))
}
# Prints "$1 SECONDS" with the age of each process called $2.
print_ages() {
  local file name age
  for file in /proc/[0-9]*/comm; do
    ! { read -r name < "$file"; } 2> /dev/null || [ "$name" != "$2" ] || ! find_age "${file//[!0-9]/}" || echo "$1 $age"
  done
}
