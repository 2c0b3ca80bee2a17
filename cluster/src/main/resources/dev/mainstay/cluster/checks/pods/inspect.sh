# Reports what pods need from this node, as NodeInspection reads it. Changes nothing.
# $1: flannel's backend, or "-" for another pod network. The other arguments are the cluster's pod ranges.
# Needs: checks/pods/leases
set +e
shopt -s nullglob

report_read_only() {
  local directory
  for directory in /var/lib/{kubelet,kubelet/pods,containerd,cni} /var/log/pods /run; do
    [ ! -d $directory ] || [ -w $directory ] || echo "read-only $(findmnt -nfo TARGET -T $directory || echo $directory)"
  done
}

# A service mesh, a VPN or a virtual machine adds rules or interfaces. Such a pod says nothing about the pod network.
has_plain_network() {
  local rules name text=''
  for name in "/proc/$1/net/"ip{,6}_tables_names; do ! read -r _ < "$name" || return 1; done
  { read -r _ && while read -r name _; do [ "$name" = eth0 ] || return; done; } < "/proc/$1/net/route" || return
  read -r text < "$tasks/$2/shim-binary-path"
  [[ $text = *runc* ]] && rules=$(nsenter -t "$1" -n nft list tables) && [ -z "$rules" ]
}

# Reports the oldest pods, which are the least likely to exit during a probe, and those of CoreDNS.
report_pods() {
  local results=(/var/lib/cni/results/*-eth0) created file id pid result tried=0 plain newest=0
  [ ${#results[@]} != 0 ] || return
  while read -r created file; do
    id=${file%-eth0} id=${id##*-} pid='' result=''
    read -r pid < "$tasks/$id/init.pid"
    read -r result < "$file"
    [ -n "$pid" ] && [ -d "/proc/$pid" ] || continue
    newest=$created plain=no
    [ $((tried++)) -lt 4 ] || [[ $result = *'"coredns-'* ]] || continue
    ! has_plain_network "$pid" "$id" || plain=yes
    echo "pod $pid $plain $result"
  done < <(stat -c '%Y %n' "${results[@]}" | sort -n)
  echo "last-start $newest"
}

report_dns() {
  awk '
    /^[a-z]/ {key = $1}
    {gsub(/["\047]/, "")}
    key == "clusterDNS:" && $1 == "-" {print "cluster-dns " $2}
    $1 == "resolvConf:" {file = $2}
    END {while ((getline < (file ? file : "/etc/resolv.conf")) > 0) if ($1 == "nameserver") print "nameserver " $2}
  ' /var/lib/kubelet/config.yaml
}

# Prints "entries COUNT KIND" for the lines of a command that contain $2. $1: their kind.
count_entries() {
  local lines line count=0
  lines=$("${@:3}") || return
  while read -r line; do [[ $line != *"$2"* ]] || count=$((count + 1)); done <<< "$lines"
  echo "entries $count $1"
}

report_flannel() {
  local range family tunnel mac configuration=''
  echo "flannel-age $(ps -o etimes= -C flanneld)"
  read -r -d '' configuration < /etc/cni/net.d/00-mainstay-flannel.conflist
  echo "cni ${configuration//$'\n'/ }"
  [ ! -s /run/flannel/subnet.env ] || echo "subnet yes"
  for range in "${@:2}"; do
    case $range in *:*) family=6 tunnel=flannel-v6.1 ;; *) family=4 tunnel=flannel.1 ;; esac
    count_entries "IPv$family routes" ' via ' ip -$family route show root "$range"
    [ "$1" = vxlan ] || continue
    ! read -r mac < /sys/class/net/$tunnel/address || echo "tunnel $tunnel $mac"
    count_entries "neighbor entries on $tunnel" PERMANENT ip -$family neighbor show dev $tunnel
    count_entries "forwarding entries on $tunnel" 'dst ' bridge fdb show dev $tunnel
  done
  local reserved=("$leases"/[0-9]*.*)
  echo "reserved ${#reserved[@]}"
  ownerless_leases | while read -r address _; do echo "leaked $address"; done
}

report_kube_proxy() {
  exec 7<> /dev/tcp/127.0.0.1/10249 || exec 7<> /dev/tcp/::1/10249 || {
    echo "proxy-without-metrics $(ps -o etimes= -C kube-proxy)"
    return
  }
  printf %s $'GET /metrics HTTP/1.0\r\n\r\n' >&7
  timeout 3 sed -n 's/^kubeproxy_sync_proxy_rules_last_/proxy /p' <&7
  [ $? != 124 ] || echo "proxy-frozen yes"
}

{
  report_read_only
  report_pods
  report_dns
  [ "$1" = - ] || report_flannel "$@"
  report_kube_proxy
} 2> /dev/null
echo "end ok"
