# Writes the files that a script received as its input.
# Needs: input
# Writes the files in $input, which has one "MODE PATH BASE64" line for each.
write_files() {
  local mode path data
  while read -r mode path data; do
    mkdir -p "$(dirname "$path")"
    (umask 077 && base64 -d <<< "$data" > "$path")
    chmod "$mode" "$path"
  done < "$input"
}
