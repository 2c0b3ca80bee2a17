# Reports what pods need from this node, as NodeInspection reads it. Changes nothing.
# $1: how many pods with a plain network are wanted. $2: flannel's backend, or "-" for another pod network. The other arguments are the
# cluster's pod ranges.
# Needs: checks/pods/leases processes report time-limit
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
  local wanted=$1 file id pid text age ages=() pods=() pod tried=0 plain
  for file in /var/lib/cni/results/*-eth0; do
    id=${file%-eth0} id=${id##*-} pid=''
    read -r pid < "$tasks/$id/init.pid"
    find_age "$pid" || continue
    ages[age < 0 ? 0 : age]=$age
    # Bash lists an array in the order of its indexes.
    pods[(2 ** 32 - age) * 2 ** 22 + pid]="$pid $id $file"
  done
  for pod in "${pods[@]}"; do
    pid=${pod%% *} pod=${pod#* } plain=no
    read_text "${pod#* }" || continue
    [ $((tried++)) -lt 4 ] || [[ $text =~ \"coredns- ]] || continue
    [ "$wanted" = 0 ] || ! has_plain_network "$pid" "${pod%% *}" || plain=yes wanted=$((wanted - 1))
    echo "pod $pid $plain $text"
  done
  for age in "${ages[@]::1}"; do echo "last-start $((EPOCHSECONDS - age))"; done
}

# Sends the file from which pods get their nameservers.
report_dns() {
  local text file=/etc/resolv.conf
  read_text /var/lib/kubelet/config.yaml
  [[ ! $'\n'$text =~ $'\nresolvConf:'\ *[\"\']?(/[^\"\'$'\n']*) ]] || file=${BASH_REMATCH[1]}
  ! read_text "$file" || say_text resolv.conf "$text"
}

# Prints "entries COUNT KIND" for the lines of the text $3 that contain $2. $1: their kind.
count_entries() {
  local lines line count=0
  split_lines "$3"
  for line in "${lines[@]}"; do [[ $line != *"$2"* ]] || count=$((count + 1)); done
  echo "entries $count $1"
}

report_flannel() {
  local range family tunnel mac entries configuration=''
  print_ages flannel-age flanneld
  read -r -d '' configuration < /etc/cni/net.d/00-mainstay-flannel.conflist
  echo "cni ${configuration//$'\n'/ }"
  [ ! -s /run/flannel/subnet.env ] || echo "subnet yes"
  for range in "${@:2}"; do
    case $range in *:*) family=6 tunnel=flannel-v6.1 ;; *) family=4 tunnel=flannel.1 ;; esac
    mac='' entries="route show root $range"
    [ "$1" != vxlan ] || ! read -r mac < /sys/class/net/$tunnel/address || entries+=$'\n'"neighbor show dev $tunnel"
    entries=$(ip -$family -batch - <<< "$entries") || continue
    count_entries "IPv$family routes" ' via ' "$entries"
    [ -n "$mac" ] || continue
    echo "tunnel $tunnel $mac"
    count_entries "neighbor entries on $tunnel" PERMANENT "$entries"
    ! entries=$(bridge fdb show dev $tunnel) || count_entries "forwarding entries on $tunnel" 'dst ' "$entries"
  done
  local reserved=("$leases"/[0-9]*.*)
  echo "reserved ${#reserved[@]}"
  ownerless_leases | while read -r address _; do echo "leaked $address"; done
}

# A time limit on "read" would cost a system call for each of the 100,000 bytes.
print_last_sync() {
  local text='' lines line
  printf %s $'GET /metrics HTTP/1.0\r\n\r\n' >&7
  read -r -N 10000000 -u 7 text
  split_lines "$text"
  for line in "${lines[@]}"; do [[ $line != kubeproxy_sync_proxy_rules_last_* ]] || echo "proxy ${line#*_last_}"; done
}

report_kube_proxy() {
  if exec 7<> /dev/tcp/127.0.0.1/10249 || exec 7<> /dev/tcp/::1/10249; then
    with_time_limit 3 print_last_sync || echo "proxy-frozen yes"
  else
    echo "proxy-without-metrics 0"
    print_ages proxy-without-metrics kube-proxy
  fi
}

{
  report_read_only
  report_pods "$1"
  report_dns
  [ "$2" = - ] || report_flannel "${@:2}"
  report_kube_proxy
} 2> /dev/null
echo "end ok"
