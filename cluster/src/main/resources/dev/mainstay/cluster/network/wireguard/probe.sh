# Sends a datagram through the tunnel to flannel's port on every peer. Then prints "heard ADDRESS" for each sender whose datagram has
# arrived here within ten minutes, and the state of the tunnel. It needs the mode standby. $@: this host's addresses.
# Needs: network/wireguard/report
set +e
awk -v own="$*" '
  BEGIN {for (i = split(own, mine); i > 0; i--) source[mine[i] ~ /:/] = mine[i]}
  NR > 1 {for (i = 3; i <= NF; i++) if (!index(" " own " ", " " $i " ") && ($i ~ /:/) in source) print $i, source[$i ~ /:/]}' $wireguard_peers |
  while read -r target source; do
    [[ $target != *:* ]] || target="[$target]" source="[$source]"
    echo probe | socat -u - "UDP-SENDTO:$target:8472,bind=$source,so-bindtodevice=$wireguard" 2> /dev/null
  done
for family in ip ip6; do
  nft list set inet mainstay-wireguard heard-$family | grep -oE '[0-9a-f]*[.:][0-9a-f.:]+' | sed 's/^/heard /'
done
report_wireguard
