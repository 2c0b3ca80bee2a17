# Prints "AGE_IN_SECONDS INSTANCE" for autopilot's last heartbeat, or "none". Changes nothing.
file=/run/mainstay/autopilot.heartbeat
if [ -e $file ]; then
  read -r sent instance < $file
  read -r uptime _ < /proc/uptime
  echo "$((${uptime%.*} - sent)) $instance"
else
  echo none
fi
