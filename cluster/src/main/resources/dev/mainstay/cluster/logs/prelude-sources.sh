# Reads the logs of systemd units and of pods, without the API and without containerd.
# An awk function that converts an RFC 3339 time to whole seconds since the epoch. mawk has no time functions.
epoch_of='function epoch(time,  year, month, days, zone) {
  year = substr(time, 1, 4); month = substr(time, 6, 2) + 0
  if (month < 3) {year--; month += 12}
  days = 365 * year + int(year / 4) - int(year / 100) + int(year / 400) + int((153 * month - 457) / 5) + substr(time, 9, 2) - 719469
  if (match(time, /[+-]..:..$/)) zone = (substr(time, RSTART, 1) 1) * (substr(time, RSTART + 1, 2) * 60 + substr(time, RSTART + 4))
  return ((days * 24 + substr(time, 12, 2)) * 60 + substr(time, 15, 2) - zone) * 60 + substr(time, 18, 2)
}'
# Converts a container's log on standard input to "SECONDS.MICROSECONDS TEXT". Of a line in several parts, only the first is kept.
container_lines() {
  awk "$epoch_of"'
    $1 !~ /^[0-9]+-..-..T/ {next}
    !partial[$2] {
      fraction = match($1, /[.][0-9]+/) ? substr($1, RSTART + 1, RLENGTH - 1) : ""
      printf "%.0f.%s %s\n", epoch($1), substr(fraction "000000", 1, 6), substr($0, length($1 $2 $3) + 4)
    }
    {partial[$2] = $3 == "P"}'
}
# Prints the journal entries that the options $@ select, oldest first and in the same format. With --since but without --reverse, some
# versions of journalctl count --lines from the oldest entry.
journal_lines() {
  journalctl --quiet --no-pager --all --no-hostname --output short-unix --reverse "$@" |
    awk '/^[0-9]+[.][0-9]+ / {time = $1; entries[++count] = $0} time && sub(/^ +/, "") {entries[count] = entries[count] "\n" time " " $0}
      END {while (count) print entries[count--]}'
}
