# Finds the cause of a failure in log lines of the form "SECONDS TEXT".
# Prints the first fatal line, because a stack trace or a usage text follows it. Without one, prints a recent error, or else the last line.
decisive_line() {
  awk '
    NF && $1 - error_time > 60 {error = ""}
    {time = $1; sub(/^[^ ]* /, ""); text = $0; sub(/^[^ ]+\[[0-9]+\]: /, "", text)}
    !NF {next}
    !fatal && text ~ /^(Error: |panic: |fatal error: |containerd: |flag provided but not defined|invalid value |unexpected fault|F[0-9]+ |\[ALERT\])|"command failed"|level[":=]+(fatal|panic)|Failed to (locate exec|execute)/ {fatal = text}
    text ~ /^E[0-9]+ |^\[ERROR\]|level[":=]+error/ {error = text; error_time = time}
    last == "" || !/^systemd\[/ {last = text}
    END {print substr(fatal ? fatal : error ? error : last, 1, 3000)}'
}
last_line() { tail -n 1 | decisive_line; }
# Prints when the series of lines began that lasts until the time $1. A pause of $2 seconds, by default 90, ends a series.
series_start() {
  awk -v end="$1" -v pause="${2:-90}" '!NF {next} $1 - last > pause {start = $1} {last = $1}
    END {printf "%.0f\n", int(NR && end - last <= pause && start < end ? start : end)}'
}
