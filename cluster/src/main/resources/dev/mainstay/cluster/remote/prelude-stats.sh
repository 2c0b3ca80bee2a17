# Reads the metadata of files.
# Needs: texts
# Prints "stat MODE USER:GROUP SIZE MODIFIED CHANGED FILE" for each of the files $@ that exists. Times are in seconds since the epoch.
print_stats() { stat -L -c 'stat %a %U:%G %s %Y %Z %n' "$@" 2> /dev/null || true; }
# Sets $stat to the line of the file $1, and $modified and $changed to its times. It uses $stats, if a script has stored lines there.
find_stat() {
  [[ ${stats-$(print_stats "$1")}$'\n' =~ (stat\ [^/]*\ ([0-9]+)\ ([0-9]+)\ "$1")$'\n' ]] || return
  stat=${BASH_REMATCH[1]} modified=${BASH_REMATCH[2]} changed=${BASH_REMATCH[3]}
}
# Sets $text to the output of the slow command $3..., which depends only on the file $2. $1 names the copy that is used until then.
read_cached() {
  local cache=/run/mainstay/cached-$1 stat='' modified changed=''
  if find_stat "$2" && read_text "$cache" && [[ $text = "$stat"$'\n'*$'\n'"$stat" ]]; then
    text=${text:${#stat}+1:-${#stat}-1}
    return 0
  fi
  text=$("${@:3}") || return
  # A second change in the same second would have the same time.
  [ -z "$stat" ] || [ "$changed" -ge $((EPOCHSECONDS - SECONDS - 2)) ] || [ ! -d /run/mainstay ] ||
    { printf '%s\n%s\n%s' "$stat" "$text" "$stat" > "$cache"; } 2> /dev/null || true
}
