# Measures the latency to masters.
# Needs: time-limit
# Lowers $took to the shortest round trip that the kernel has measured to the endpoint $1. Without a measurement, it becomes "reset".
prefer_kernel() {
  local text measured=''
  text=$(ss -Htin "dst $1" 2> /dev/null)
  while [[ $text =~ minrtt:([0-9]+)[.]?([0-9]*)(.*) ]]; do
    text=${BASH_REMATCH[3]} measured=${BASH_REMATCH[2]}000
    measured=$((10#${BASH_REMATCH[1]}${measured::3}))
    [ "$measured" -ge "$took" ] || took=$measured
  done
  [ -n "$measured" ] || took=reset
}
# Prints "round-trip ADDRESS MICROSECONDS" for each attempt to connect to the master $1. A refusal takes as long as a connection.
# On a busy host, this script waits longer for a processor than for the response, so it prefers the kernel's measurement. A proxy that
# does not know this host resets the connection and loses that measurement. The API server's port is used then.
# An attempt can take too long, but never too short, so one fast attempt is enough.
round_trip() {
  local try answer took open='' began=${EPOCHREALTIME/./} port=7444 at=$1
  case $1 in *:*) at="[$1]" ;; esac
  for try in 1 2 3 4 5; do
    answer=$(
      trap '' PIPE
      began=${EPOCHREALTIME/./}
      { exec 7<> "/dev/tcp/$1/$port"; } 2>&1 && open=1
      took=$((${EPOCHREALTIME/./} - began))
      [ -z "$open" ] || [ $took -le 10000 ] || ! command -v ss > /dev/null || prefer_kernel "$at:$port"
      echo "$took"
      # The proxy would log a connection without a request.
      [ -z "$open" ] || [ $port != 7444 ] || { printf %s $'GET / HTTP/1.0\r\n\r\n' >&7 && read -r -t 0.5 _ <&7; } 2> /dev/null
    )
    case $answer in
      reset) [ $port = 7444 ] && port=6443 && continue; return ;;
      *refused*) ;;
      '' | *[!0-9]*) return ;;
    esac
    took=${answer##*[!0-9]}
    echo "round-trip $1 $took"
    [ "$took" -gt 10000 ] && [ $((${EPOCHREALTIME/./} - began)) -lt 400000 ] || return
  done
}
round_trips() {
  local master
  for master; do round_trip "$master" & done
  wait
}
