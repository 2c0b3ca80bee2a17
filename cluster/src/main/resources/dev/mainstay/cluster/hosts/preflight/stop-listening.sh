# Ends the listener that listen.sh started.
[ "$(cat "/proc/$1/comm" 2> /dev/null)" = mainstay-listen ] && kill "$1"
exit 0
