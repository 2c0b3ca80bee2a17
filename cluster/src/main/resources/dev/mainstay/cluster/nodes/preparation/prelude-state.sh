# Reads the record of what Mainstay changed for the `host` key.
# The record has these entries:
#   files, directories   the paths that Mainstay wrote or created, one on each line
#   originals/PATH       a file as it was before Mainstay replaced it
#   sysctls/NAME.before  the original value of a kernel parameter; NAME.set has the value that the kernel reported after the change
#   modules/NAME         contains "loaded" if Mainstay loaded the module
#   script               the SHA-256 of the last script that succeeded
#   unfinished           exists until a preparation has succeeded
preparation=/etc/mainstay/preparation
prepared_files() { [ ! -f $preparation/files ] || cat $preparation/files; }
# Prints the path in /proc of the parameter $1. In the record, a slash in its name is written as %.
sysctl_path() { echo "/proc/sys/$(tr './%' '/..' <<< "$1")"; }
# Prints the record, and what differs from it in the running kernel.
report_preparation() {
  local file name value
  [ -d $preparation ] || return 0
  prepared_files | sed 's/^/prepared-file /'
  [ ! -f $preparation/script ] || echo "prepared-script $(cat $preparation/script)"
  [ ! -e $preparation/unfinished ] || echo "preparation-unfinished 1"
  for file in "$preparation"/sysctls/*.set; do
    [ -f "$file" ] || continue
    name=$(basename "$file" .set)
    value=$(cat "$(sysctl_path "$name")" 2> /dev/null) || true
    [ "$value" = "$(cat "$file")" ] || echo "changed-sysctl ${name//%//} from ${value:-nothing} back to $(cat "$file")"
  done
  for file in "$preparation"/modules/*; do
    [ ! -f "$file" ] || [ -d "/sys/module/${file##*/}" ] || echo "unloaded-module ${file##*/}"
  done
}
