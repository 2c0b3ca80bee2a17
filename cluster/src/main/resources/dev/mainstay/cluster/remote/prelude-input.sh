# Receives standard input completely before a script uses it.
# Saves all of standard input in the file $input. Fails if the connection truncated it. $1: its expected SHA-256.
take_input() {
  [ -d /run/mainstay ] || mkdir -p /run/mainstay
  input=$(mktemp /run/mainstay/input.XXXXXX)
  trap 'rm -f "$input"' EXIT
  cat > "$input"
  [ "$(sha256sum < "$input")" = "$1  -" ] || fail transfer-incomplete "the input did not arrive completely; nothing was changed" 75
}
