# Records that the autopilot instance $1 is running. It must not wait for a running step.
# The time is the host's uptime, so that no clock has to be correct.
mkdir -p /run/mainstay
file=/run/mainstay/autopilot.heartbeat
read -r uptime _ < /proc/uptime
printf '%s %s\n' "${uptime%.*}" "$1" > "$file.$$"
mv "$file.$$" "$file"
