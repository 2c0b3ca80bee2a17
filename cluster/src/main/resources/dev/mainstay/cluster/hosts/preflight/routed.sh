# Prints each of the addresses $@ that this host reaches through a router. Changes nothing.
for address; do
  if ip -o route get "$address" 2> /dev/null | grep -qw via; then echo "$address"; fi
done
