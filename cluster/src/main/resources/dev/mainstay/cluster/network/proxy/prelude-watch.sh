PATH=$PATH:/usr/local/lib/mainstay/tools/bin # with socat
proxy=/run/mainstay-proxy/admin.sock
said=''
exec {silence}<> <(:) # to wait for what says nothing needs no new process
# STATE: ready or maint. The server is unknown while the master is not finished
say() {
  said=$1
  printf 'set server %s/self state %s\n' "$about" "$1" | socat -t 1 - "UNIX-CONNECT:$proxy" > /dev/null 2>&1
}
if [ "${1:-}" = ready ]; then
  say ready || true
  exit 0
fi
