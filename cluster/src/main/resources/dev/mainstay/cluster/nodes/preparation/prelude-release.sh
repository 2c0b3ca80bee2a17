# Undoes what Mainstay changed for the `host` key.
# Needs: files nodes/preparation/state
# Removes the line $2 from the list $1 of the record.
drop_line() {
  grep -vxF "$2" "$preparation/$1" > "$preparation/$1.mainstay-new" || [ $? = 1 ]
  replace_file "$preparation/$1"
}
# Restores the original of the file $1, or deletes the file if there was none.
release_file() {
  local original=$preparation/originals$1 directory
  grep -qsxF "$1" $preparation/files || return 0
  if [ -e "$original" ] || [ -L "$original" ]; then
    mkdir -p "${1%/*}"
    cp -a --remove-destination "$original" "$1.mainstay-new"
    [ -L "$original" ] || sync -d "$1.mainstay-new"
    mv -fT "$1.mainstay-new" "$1"
  else
    rm -f "$1"
  fi
  drop_line files "$1"
  rm -f "$original"
  sort -r $preparation/directories 2> /dev/null | while read -r directory; do
    if [[ $1 = "$directory"/* ]] && rmdir "$directory" 2> /dev/null; then drop_line directories "$directory"; fi
  done
}
# Restores the kernel parameters and unloads the modules that Mainstay changed, except for those that $@ names.
release_kernel() {
  local file name
  for file in "$preparation"/sysctls/*.before; do
    name=$(basename "$file" .before)
    [ -f "$file" ] && [[ " $* " != *" $name "* ]] || continue
    { cat "$file" > "$(sysctl_path "$name")"; } 2> /dev/null || true
    rm -f "${file%.before}.set" "$file"
  done
  for file in "$preparation"/modules/*; do
    [ -f "$file" ] && [[ " $* " != *" ${file##*/} "* ]] || continue
    # This fails while the module is in use. It is then gone after the next boot.
    [ ! -s "$file" ] || modprobe -r "${file##*/}" 2> /dev/null || true
    rm -f "$file"
  done
}
forget_preparation() {
  local path
  for path in $(prepared_files); do release_file "$path"; done
  release_kernel ''
}
