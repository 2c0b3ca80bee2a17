# Prints one clause for each thing on this node that may explain a failed probe. Changes nothing.
# $1: a pattern for the ports that the probe needs between nodes. $2: its target address.
set +e
exec 2> /dev/null
timeout 5 nft list ruleset | awk -v port="$1" '
  $1 == "table" {table = $2 " " $3}
  $1 == "chain" {chain = $2; forwards = 0}
  /hook forward / {forwards = 1}
  table ~ /kube-proxy|mainstay/ || chain ~ /^(KUBE|FLANNEL|CNI|CILIUM|cali)/ || /ct state invalid/ {next}
  /[ \t](drop|reject)/ && (forwards || $0 ~ "[^0-9.]" port "[^0-9.]") && found++ < 2 {
    gsub(/^[ \t]+|counter packets [0-9]+ bytes [0-9]+ |type filter .* priority [^;]*; |;/, "")
    print "the firewall chain " chain " of the table " table " has the rule \047" $0 "\047"
  }'
if [ -e /sys/class/net/flannel.1 ] && [ -d /sys/module/vmxnet3 ]; then
  echo "VMware's checksum offload can corrupt VXLAN packets (try 'ethtool -K flannel.1 tx-checksum-ip-generic off')"
fi
error=$(ip route get "$2" 2>&1) || echo "the route to $2 is unusable (${error##*: })"
if [ -s /run/flannel/subnet.env ] && compgen -G '/var/lib/cni/networks/cbr0/[0-9a-f]*' > /dev/null; then
  [ "$(cat /sys/class/net/cni0/operstate)" = up ] && ip -o address show dev cni0 scope global | grep -q . ||
    echo "the bridge cni0 is missing, is down or has no address"
fi
true
