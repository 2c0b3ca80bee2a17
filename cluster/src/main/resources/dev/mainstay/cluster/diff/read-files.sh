# Describes files for a diff. Changes nothing. $1: the largest size to print. Each further argument is RULE:PATH, where RULE says when the
# content may leave the host: always, never, or public if every user of the host can read it.
# Prints "current PATH MODE SHA256 CONTENT" for each file, and an "original" line if Mainstay has saved the file that it replaced. MODE is
# "absent" without a file. CONTENT is "secret", "large", or a colon and base64.
# Needs: ownership nodes/preparation/state
limit=$1
shift

is_in_public_directory() {
  local directory directories=(/)
  directory=$(readlink -m "$1")
  while directory=${directory%/*} && [ -n "$directory" ]; do
    [ ! -d "$directory" ] || directories+=("$directory")
  done
  [ -z "$(find "${directories[@]}" -maxdepth 0 ! -perm -o=x)" ]
}

# $1: the first word of the line. $2: the file that has the content of $path.
describe() {
  local mode=absent size=0 sum=- content=:
  if [ -f "$2" ]; then
    read -r mode size < <(stat -L -c '%a %s' "$2")
    read -r sum _ < <(sha256sum < "$2")
  fi
  if [ "$rule" = never ] || { [ "$rule" = public ] && { [[ $mode = *[0-3] ]] || ! is_in_public_directory "$path"; }; }; then
    content=secret
  elif [ "$size" -gt "$limit" ]; then
    content=large
  elif [ "$mode" != absent ]; then
    content=:$(base64 -w0 < "$2")
  fi
  echo "$1 $path $mode $sum $content"
}

for argument; do
  rule=${argument%%:*} path=${argument#*:}
  describe current "$path"
  for original in "$kept$path" "$preparation/originals$path"; do
    [ ! -f "$original" ] || describe original "$original"
  done
done
