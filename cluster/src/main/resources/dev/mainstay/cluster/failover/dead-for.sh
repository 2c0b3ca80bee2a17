# Prints for how many seconds this master has seen the Node $1 dead without interruption. Changes nothing.
file=/run/mainstay-dead-nodes
[ -e $file ] || file=/dev/null
read -r now _ < /proc/uptime
# The service checks a dead node every five seconds. An older line means that it has stopped doing so.
awk -v node="$1" -v now="$now" '$1 == node && now - $3 / 1000 < 15 {seconds = ($3 - $2) / 1000} END {printf "%d\n", seconds}' $file
