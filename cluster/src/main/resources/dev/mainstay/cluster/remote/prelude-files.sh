# Replaces files atomically.
# Replaces file $1 with file $2, or by default with $1.mainstay-new. After a power failure, $1 is either the complete old file or the
# complete new one.
replace_file() {
  local new=${2:-$1.mainstay-new}
  sync -d "$new"
  mv -f "$new" "$1"
}
# Atomically writes $2 to /etc/mainstay/$1.
remember() {
  echo "$2" > "/etc/mainstay/$1.mainstay-new"
  replace_file "/etc/mainstay/$1"
}
