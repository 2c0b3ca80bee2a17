# Gets artifacts from the host at $2, which share.sh has prepared. Standard input: the word to say, then a line SHA256 SIZE NAME for
# each.
# Needs: input hosts/delivery/artifacts step-lock
take_input "$1"
one_at_a_time
mkdir -p "$store"
# The other host sends from its disk, so a pause means that packets are being dropped.
# shellcheck disable=SC2034  # take_artifact reads them
stall_seconds=8 receive=take_until_stalled peer=$2
# Copies standard input, which must be $1 bytes, into file $2. Fails if nothing arrives for $stall_seconds.
take_until_stalled() {
  local copier watchdog size last=-1 idle=0
  : > "$2"
  head -c "$1" <&0 >> "$2" &
  copier=$!
  (
    exec < /dev/null > /dev/null 2>&1 4>&- 8>&-
    while [ $idle -lt $stall_seconds ] && sleep 1; do
      size=$(stat -c %s "$2")
      if [ "$size" = "$last" ]; then idle=$((idle + 1)); else idle=1 last=$size; fi
    done
    kill $copier
  ) &
  watchdog=$!
  wait $copier || true
  kill $watchdog 2> /dev/null || true
  [ "$(stat -c %s "$2")" = "$1" ]
}
timeout 5 bash -c ": > /dev/tcp/$2/$shared_port" 2> /dev/null || die "TCP port $shared_port on $2 does not respond"
{
  read -r word
  while read -r sha256 size name; do
    [ ! -e "$store/$sha256" ] || continue
    exec 4<> "/dev/tcp/$2/$shared_port"
    echo "$word $sha256" >&4
    take_artifact "$sha256" "$name" "$size" <&4
    exec 4>&-
    rm -f "$store"/*.part
  done
} < "$input"
