# Receives standard input completely before a script uses it.
# Takes standard input whole into the file $input, and refuses one that the connection cut short: $1 is its sha256.
take_input() {
  mkdir -p /run/mainstay
  input=$(mktemp /run/mainstay/input.XXXXXX)
  trap 'rm -f "$input"' EXIT
  cat > "$input"
  [ "$(sha256sum < "$input" | cut -d' ' -f1)" = "$1" ] || fail transfer-incomplete "the input did not arrive completely; nothing was changed" 75
}
