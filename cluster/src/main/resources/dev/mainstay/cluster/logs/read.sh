# Prints the newest $2 log lines since the time $1, oldest first, as "line SECONDS.MICROSECONDS COMPONENT TEXT". The other arguments are
# COMPONENT:KIND:PATTERN. Also prints "now SECONDS", "unreadable COMPONENT", and "truncated -" if older lines were left out.
# Needs: logs/sources
set +e -o pipefail
since=$1 limit=$2
shift 2
echo "now $EPOCHSECONDS"
pod_lines() {
  local file
  [ -d /var/log/pods ] || return 0
  find /var/log/pods/ -ignore_readdir_race -path "/var/log/pods/$1/*.log*" ! -name '*.tmp' -type f -newermt "@$since" | while read -r file; do
    # The kubelet may rotate or delete the file at any time.
    case $file in *.gz) gzip -cd "$file" | tail -n $((limit + 1)) ;; *) tail -n $((limit + 1)) "$file" ;; esac || [ ! -e "$file" ] || exit 1
    echo
  done | container_lines
}
exec 3>&1
for source; do
  IFS=: read -r component kind pattern <<< "$source"
  read -ra matches <<< "$pattern"
  case $kind in
    journal) journal_lines --since "@$since" --lines $((limit + 1)) "${matches[@]}" ;;
    pod) pod_lines "$pattern" ;;
  esac | awk -v since="$since" -v component="$component" '$1 >= since {
    text = substr($0, length($1) + 2)
    # A word that is cut could be a secret, which would no longer be recognized.
    if (length(text) > 4000) {for (end = 4000; end && substr(text, end, 1) !~ /[ ,]/;) end--; text = substr(text, 1, end) "..."}
    print $1, component, text
  }' || echo "unreadable $component" >&3
done | sort -s -n -k1,1 -S 256M | tail -n $((limit + 1)) | awk -v limit="$limit" '
  {lines[NR] = $0}
  END {
    for (first = NR + 1; first > 1 && NR - first + 1 < limit && bytes < 4000000;) bytes += length(lines[--first])
    if (first > 1) print "truncated -"
    for (; first <= NR; first++) print "line " lines[first]
  }'
