# Holds the cluster lock on this host for as long as lines arrive, and answers each line, so the control machine knows until when it held
# the lock. $1 describes the owner. The lock is released when the connection closes, or after 30 s without a line.
mkdir -p /run/mainstay
exec 9>>/run/mainstay/run.lock
tries=0
until flock -n 9; do
  tries=$((tries + 1))
  # Automatic maintenance takes a few seconds, so it is worth waiting for. The control machine waits for a minute.
  if [ $tries -ge 10 ] && { [ $SECONDS -ge 50 ] || ! grep -qs '^automatic ' /run/mainstay/run.owner; }; then
    cat /run/mainstay/run.owner 2>/dev/null
    exit 75
  fi
  sleep 0.2
done
printf '%s\n' "$1" > /run/mainstay/run.owner
echo locked
while read -r -t 30 beat; do echo; done
rm -f /run/mainstay/run.owner
