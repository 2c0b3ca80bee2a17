# Prints the address that this login comes from, as the server sees it. Changes nothing.
# sudo removes SSH_CONNECTION, but the processes above it still have the variable.
process=$$ connection=${SSH_CONNECTION:-}
while [ -z "$connection" ] && [ "$process" -gt 1 ]; do
  process=$(sed -n 's/^PPid:[[:space:]]*//p' "/proc/$process/status")
  [ "$process" -lt 1 ] || connection=$(tr '\0' '\n' < "/proc/$process/environ" | sed -n 's/^SSH_CONNECTION=//p')
done
echo "source ${connection%% *}"
