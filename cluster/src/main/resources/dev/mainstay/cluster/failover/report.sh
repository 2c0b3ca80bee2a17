# Prints what this master's node controller reports, as one "KEY VALUE" per line. Changes nothing.
#   started SECONDS  how long ago the service started; missing if it is not running
#   age SECONDS      how long ago it wrote its report
#   report JSON
#   earlier, and "dead NODE SECONDS", for the shell service of an earlier release
# Needs: processes texts
report=/run/mainstay-node-failover.json
pid=$(systemctl show -p MainPID --value mainstay-node-failover.service)
[ "$pid" != 0 ] && find_age "$pid" || exit 0
echo "started $age"
if ! read_text /etc/mainstay/node-failover.sh || [[ ! $text =~ dev.mainstay.controller ]]; then
  echo earlier yes
  read -r now _ < /proc/uptime
  [ ! -e /run/mainstay-dead-nodes ] ||
    awk -v now="$now" 'now - $3 / 1000 < 15 {printf "dead %s %d\n", $1, ($3 - $2) / 1000}' /run/mainstay-dead-nodes
elif [ -e $report ]; then
  written=$(stat -c %Y $report)
  echo age $((EPOCHSECONDS - written))
  echo "report $(< $report)"
fi
