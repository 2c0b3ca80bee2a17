# Prints the lines that HostReport reads.
# Needs: texts
say() { printf '%s %s\n' "$1" "$2"; }
# Prints the text $2 under the name $1, on one line.
say_text() { printf 'text %q\n' "$1"$'\n'"$2"; }
# Prints each of the files $@ that exists. They must not contain secrets.
say_files() {
  local file text
  for file; do ! read_text "$file" || say_text "$file" "$text"; done
}
# Prints the file $2 under the name $1, as the parts between its NUL characters.
say_parts() {
  local part
  while IFS= read -r -d '' part; do say_text "$1" "$part"; done
  say_text "$1" "$part"
} < "$2"
# Prints "$1 FILE" for each of the other arguments that exists.
say_existing() {
  local file
  for file in "${@:2}"; do [ ! -e "$file" ] || say "$1" "$file"; done
}
