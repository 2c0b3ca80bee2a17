# Replaces files atomically.
# Puts $1.mainstay-new, or file $2, into the place of file $1: a power cut leaves one of both whole.
replace_file() {
  local new=${2:-$1.mainstay-new}
  sync "$new"
  mv -f "$new" "$1"
}
# Writes $2 into /etc/mainstay/$1 whole.
remember() {
  echo "$2" > "/etc/mainstay/$1.mainstay-new"
  replace_file "/etc/mainstay/$1"
}
