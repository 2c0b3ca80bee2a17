# Prints "NAME BASE64" for autopilot's logbook and pause, and "locked" if a run holds the cluster lock. Changes nothing.
[ -e /etc/kubernetes/admin.conf ] || die "this host has not joined a cluster as a master"
for name in logbook pause; do
  [ -e /var/lib/mainstay/autopilot/$name.json ] || continue
  content=$(base64 -w0 /var/lib/mainstay/autopilot/$name.json)
  echo "$name $content"
done
[ ! -e /run/mainstay/run.owner ] || flock -n /run/mainstay/run.lock true || echo locked yes
