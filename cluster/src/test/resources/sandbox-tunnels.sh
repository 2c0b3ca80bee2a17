# shellcheck shell=bash
# Two hosts, 1 and 2, on one bridge. Each has its own files, VXLAN as flannel sets it up, and a pod.
# The caller sets $files, a directory with the tunnel's files, and $ip, the IP family.
# shellcheck disable=SC2154
mkdir -p /usr/local/lib/mainstay/wireguard/bin
ln -s /usr/bin/wg /usr/bin/wireguard-go /usr/local/lib/mainstay/wireguard/bin
ip link add wire up type bridge
nft 'add table bridge wire; add chain bridge wire passed { type filter hook forward priority 0; }'
if [ "$ip" = 4 ]; then
  vxlan=flannel.1 mtu=1450 link=24 nodad=''
  node() { echo "192.0.2.$1"; }
  pods() { echo "10.244.$1.$2"; }
else
  vxlan=flannel-v6.1 mtu=1430 link=64 nodad=nodad
  node() { echo "2001:db8::$1"; }
  pods() { echo "fd00:10:244:$1::$2"; }
fi
declare -a hosts services
on() { nsenter -t "${hosts[$1]}" -m -n "${@:2}"; }
in_pod() { on "$1" nsenter --net=/run/netns/cni-pod "${@:2}"; }
# Repeats a command until it succeeds.
await() {
  local deadline=$((SECONDS + 30))
  until "$@" > /dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || { echo "timeout: $*"; return 1; }
    sleep 0.02
  done
}
for host in 1 2; do
  other=$((3 - host))
  unshare -mn bash -c 'mount -t sysfs sysfs /sys; mount -t tmpfs run /run; mount -t tmpfs etc /etc/mainstay; touch /run/started; exec sleep infinity' &
  hosts[host]=$!
  await test -e /proc/$!/root/run/started
  ip link add "wire$host" up master wire type veth peer host0 netns $!
  on $host bash -e << EOF
cp -r $files/etc/mainstay /etc
mkdir /run/flannel
echo FLANNEL_MTU=$mtu > /run/flannel/subnet.env
for setting in ipv4/ip_forward ipv4/conf/{all,default}/rp_filter ipv6/conf/all/forwarding; do echo 1 > /proc/sys/net/\$setting; done
echo 0 > /proc/sys/net/ipv6/conf/default/accept_dad
ip netns add cni-pod
nsenter --net=/run/netns/cni-pod bash -c 'echo 0 > /proc/sys/net/ipv6/conf/default/accept_dad'
ip -batch - << END
link set lo up
address add $(node $host)/$link dev host0 $nodad
link set host0 up
link add $vxlan up address 02:00:00:00:00:0$host type vxlan id 1 local $(node $host) dev host0 dstport 8472 nolearning
address add $(pods $host 0) dev $vxlan
neigh add $(pods $other 0) lladdr 02:00:00:00:00:0$other dev $vxlan
route add $(pods $other 0)/$link via $(pods $other 0) dev $vxlan onlink
link add cni0 up type bridge
address add $(pods $host 1)/$link dev cni0
link add veth1 up mtu $mtu master cni0 type veth peer eth0 mtu $mtu netns cni-pod
END
bridge fdb add 02:00:00:00:00:0$other dev $vxlan dst $(node $other) self permanent
ip -n cni-pod -batch - << END
address add $(pods $host 2)/$link dev eth0
link set eth0 up
route add default via $(pods $host 1)
END
EOF
done
in_pod 2 socat "TCP$ip-LISTEN:80,fork,reuseaddr" PIPE 2> /dev/null &

start() {
  setsid nsenter -t "${hosts[$1]}" -m -n bash /etc/mainstay/wireguard.sh > /dev/null 2>&1 &
  services[$1]=$!
  disown
}
# As systemd does, this also ends wireguard-go.
stop() { kill -- "-${services[$1]}"; }
load() { on "$1" bash /etc/mainstay/wireguard.sh load; }
# Prints the line of host $1 for the list of peers.
peer() { echo "n$1 $(on "$1" $identity - | sed -n 's/^wireguard-key //p') $(node "$1")"; }
# Gives host $1 the list $2.
give() { on "$1" $peers "$(sha256sum <<< "$2" | cut -d' ' -f1)" <<< "$2"; }
connect() {
  start 1
  start 2
  list=$(printf '%s\n' 'generation 5' "$(peer 1)" "$(peer 2)")
  give 1 "$list"
  give 2 "$list"
}
# Whether full-size packets get from one pod to the other and back, within $1 seconds.
passes() {
  [ "$(head -c 20000 /dev/zero | in_pod 1 timeout "${1:-10}" socat -t 10 - "TCP$ip:[$(pods 2 2)]:80" 2> /dev/null | wc -c)" = 20000 ]
}
# Prints whether the pods reach each other, and whether plain VXLAN was on the wire meanwhile. $1: as for passes.
traffic() {
  local result=blocked
  nft 'flush chain bridge wire passed; add rule bridge wire passed udp dport 8472 counter'
  ! passes "$@" || result=passes
  nft list table bridge wire | grep -q 'packets 0 ' && echo "$result, no clear text" || echo "$result, clear text"
}
pod_mtu() { in_pod 1 ip -o link show eth0 | grep -o 'mtu [0-9]*'; }
report() { on "$1" $call report_wireguard | grep -E "$2"; }
await passes 1
