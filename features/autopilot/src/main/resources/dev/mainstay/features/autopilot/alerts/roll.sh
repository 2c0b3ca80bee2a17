# Records that the instance $1 of autopilot is running with the rank $2, if they are given. It must not wait for a running step.
# Prints "instance RANK" for each one of the last minute, "ledger BASE64", and "locked" if a run holds the cluster lock.
# The times are the host's uptime, so that no clock has to be correct.
[ -e /etc/kubernetes/admin.conf ] || die "this host has not joined a cluster as a master"
directory=/run/mainstay/alerts
read -r now _ < /proc/uptime
now=${now%.*}
if [ $# -gt 0 ]; then
  [ -d $directory ] || mkdir -p $directory
  echo "$now $2" > "$directory/.$1"
  mv "$directory/.$1" "$directory/$1"
fi
for file in "$directory"/*; do
  read -r sent rank 2> /dev/null < "$file" || continue
  if [ $((now - sent)) -le 60 ]; then
    echo "instance $rank"
  elif [ $# -gt 0 ] && [ $((now - sent)) -gt 3600 ]; then
    rm -f "$file"
  fi
done
ledger=/var/lib/mainstay/autopilot/alerts.json
[ ! -e $ledger ] || echo "ledger $(base64 -w0 $ledger)"
[ ! -e /run/mainstay/run.owner ] || flock -n /run/mainstay/run.lock true || echo locked yes
