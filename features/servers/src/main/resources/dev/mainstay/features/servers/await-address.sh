# Waits until an interface has the IPv4 address $1. A private network can be attached late. Changes nothing.
deadline=$((SECONDS + 120))
until awk -v wanted="$1" '$3 == "LOCAL" && previous == wanted {found = 1} {previous = $2} END {exit !found}' /proc/net/fib_trie; do
  [ $SECONDS -lt $deadline ] || die "no interface has the address $1, which the provider reports for this server"
  sleep 0.2
done
