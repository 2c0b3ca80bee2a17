# Prints a command as a heading, and then the end of its output. A failure is part of the report.
show_command() {
  printf '\n$ %s\n' "$*"
  { timeout 10 "$@" 2>&1 < /dev/null || echo "exit status $?"; } |
    tail -n "${lines:-500}" | awk '{print (length($0) > 2000 ? "(a long line was left out)" : $0)}'
}
