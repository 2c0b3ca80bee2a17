# Sets $connection to SSH_CONNECTION: the address and the port of the client, and those of the server.
# sudo removes the variable, but the processes above it still have it.
process=$$ connection=${SSH_CONNECTION:-}
while [ -z "$connection" ] && [ "$process" -gt 1 ]; do
  process=$(sed -n 's/^PPid:[[:space:]]*//p' "/proc/$process/status")
  [ "$process" -lt 1 ] || connection=$(tr '\0' '\n' < "/proc/$process/environ" | sed -n 's/^SSH_CONNECTION=//p')
done
