# Sends requests to the API through this node's local proxy until /run/load/stop exists. Each uses a new TLS connection with the client
# certificate or token in /run/load/kubeconfig, and is not retried. /run/load/tally gets one line for each. $1: requests per second.
set -u
PATH=$PATH:/usr/local/lib/mainstay/tools/bin
cd /run/load
api=$(sed -n 's/^ *server: https:..//p' kubeconfig | head -n 1)
for part in certificate-authority client-certificate client-key; do
  sed -n "s/^ *$part-data: //p" kubeconfig | head -n 1 | base64 -d > $part
done
printf 'GET /api/v1/namespaces/default HTTP/1.0\r\nHost: api\r\n\r\n' > question
credentials=,cert=client-certificate,key=client-key
token=$(sed -n 's/^ *token: //p' kubeconfig)
if [ -n "$token" ]; then
  credentials=
  # Every authenticated user may read this path, and no anonymous one.
  printf 'GET /api HTTP/1.0\r\nHost: api\r\nAuthorization: Bearer %s\r\n\r\n' "$token" > question
fi
# few processes, because load and masters may share two processors
ask() {
  local answer=
  socat -T 10 -,ignoreeof "OPENSSL:$api,cafile=certificate-authority$credentials,commonname=localhost" \
    < question > answer.$1 2> error.$1
  read -r answer < answer.$1
  case $answer in
    *' 200 '*) echo ok >> tally ;;
    *) echo "failed $1 $answer $(tail -n 1 error.$1)" >> tally ;;
  esac
  rm -f answer.$1 error.$1
}
sent=0
start=${EPOCHREALTIME/./}
while [ ! -e stop ] && [ $sent -lt 20000 ]; do
  # The load slows down when responses do. Otherwise waiting requests would overload a slow machine further.
  jobs -rp > running
  mapfile -t running < running
  [ ${#running[@]} -lt 10 ] || wait -n
  ask $sent &
  sent=$((sent + 1))
  pause=$((start + sent * 1000000 / ${1:-10} - ${EPOCHREALTIME/./}))
  [ $pause -le 0 ] || sleep "$((pause / 1000000)).$(printf %06d $((pause % 1000000)))"
done
wait
touch 'done'
