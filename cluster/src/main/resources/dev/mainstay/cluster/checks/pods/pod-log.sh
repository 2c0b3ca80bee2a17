# Prints the decisive line of the newest log of the pod with the UID $1. Changes nothing.
# Needs: logs/sources causes/evidence
log=$(ls -t /var/log/pods/*_"$1"/*/*.log 2> /dev/null | head -n 1)
[ -z "$log" ] || tail -c 100000 "$log" | container_lines | decisive_line
