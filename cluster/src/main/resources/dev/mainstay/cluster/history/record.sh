# Appends the line $2 to this master's record of runs, after the current time. Does nothing unless the host is managed as a part of the
# cluster $1, so that a reset or a release leaves no record. It must not wait for a running step.
# Needs: node
[[ -e /etc/mainstay/stage && $(identity cluster) = "$1" ]] || exit 0
umask 077
file=/var/lib/mainstay/runs
exec 7>> $file
flock -w 5 7
# Each append starts a new line, because a full disk may have truncated the last one.
printf '\n%s %s' "$EPOCHSECONDS" "$2" >&7
if [ "$(wc -l < $file)" -gt 500 ]; then
  newest=$(tail -n 400 $file)
  printf %s "$newest" > $file
fi
