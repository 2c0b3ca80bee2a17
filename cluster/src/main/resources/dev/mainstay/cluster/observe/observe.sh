# Says what a host is like, one KEY VALUE a line; changes nothing. $1: for how many seconds a step that runs on it is
# waited for; with 0 for none, and what is said may be half done. Then "pods=" with the IP families of pods: ipv4, ipv6 or both with
# a comma between, as where it is left out; paths whose sha256 and mode are wanted; and addresses of masters to which the round trip
# is wanted: "master-asked ADDRESS", and where it answers within a second "round-trip
# ADDRESS MICROSECONDS" for each try.
# Needs: checks/hosts/backends failed-reads faults fingerprints health kubelet-files node observe/network observe/runtime ownership hosts/preparation/state nodes/repair/setup nodes/shutdown/state package-state private-files reboot-required hosts/containerd/drop-ins encryption/keys network/firewall/table network/wireguard/state
set +e
stop_on_failed_reads
patience=$1
shift
if [ "$patience" != 0 ] && [ -e /run/mainstay/step.lock ]; then
  flock -s -w "$patience" /run/mainstay/step.lock true || fail host-busy "a step of an earlier run has been running on this host for $((patience / 60)) minutes"
fi
say() { printf '%s %s\n' "$1" "$2"; }
# The first line of file $2, as $1.
say_line() {
  local line=''
  { read -r line < "$2"; } 2> /dev/null
  say "$1" "$line"
}
# Prints "$1 SHA256 FILE" for each of the other arguments.
say_digests() {
  local lines
  [ $# = 1 ] || lines=$(sha256sum "${@:2}")
  [ -z "${lines:-}" ] || { lines=${lines//$'\n'/$'\n'$1 }; echo "$1 ${lines//  \// /}"; }
}
content() { [ -f "$2" ] && { printf '%s ' "$1"; base64 -w0 "$2"; echo; }; }
# Sets $value to the rest of the first line of file $2 that starts with the regular expression $1. Use it only for files whose
# digests are reported too, because it does not notice a read error.
setting() {
  local pattern=$'\n'"$1([^"$'\n'"]*)"
  value=''
  [ -f "$2" ] && [[ $'\n'$(< "$2") =~ $pattern ]] && value=${BASH_REMATCH[1]}
}
# Sets $value to the word after $1 in the kernel's file $2.
kernel_value() {
  local key
  while read -r key value _; do [ "$key" != "$1" ] || return 0; done < "$2"
}

# The time that a connection takes to the port where a master's proxy says how it is: nodes need that one anyhow, and a
# refusal comes as fast. What the kernel measured counts where it did: on a busy host we ourselves wait for a processor longer
# than for the answer. A proxy that does not know this host yet, or knows it at another address, resets what it took, and with
# it the measure: the apiserver's port is tried then. One try that tells of a near master is enough: a try may take too long,
# never too short.
round_trip() {
  local try answer took open='' began=${EPOCHREALTIME/./} port=7444 at=$1
  case $1 in *:*) at="[$1]" ;; esac
  for try in 1 2 3 4 5; do
    answer=$(
      trap '' PIPE
      began=${EPOCHREALTIME/./}
      { exec 7<> "/dev/tcp/$1/$port"; } 2>&1 && open=1
      took=$((${EPOCHREALTIME/./} - began))
      [ -z "$open" ] || [ $took -le 10000 ] || ! command -v ss > /dev/null || took=$(ss -Htin "dst $at:$port" 2> /dev/null | awk -v took="$took" '
        match($0, /minrtt:[0-9.]+/) { seen = 1; measured = substr($0, RSTART + 7, RLENGTH - 7) * 1000; if (measured < took) took = measured }
        END { if (seen) printf "%d", took; else print "reset" }')
      echo "$took"
      # whoever asks nothing ends in the proxy's log
      [ -z "$open" ] || [ $port != 7444 ] || { printf %s $'GET / HTTP/1.0\r\n\r\n' >&7 && read -r -t 0.5 _ <&7; } 2> /dev/null
    )
    case $answer in
      reset) [ $port = 7444 ] && port=6443 && continue; return ;;
      *refused*) ;;
      '' | *[!0-9]*) return ;;
    esac
    took=${answer##*[!0-9]}
    echo "round-trip $1 $took"
    [ "$took" -gt 10000 ] && [ $((${EPOCHREALTIME/./} - began)) -lt 400000 ] || return
  done
}
paths=() masters=() pods=ipv4,ipv6 blocks=''
for argument in "$@"; do
  case $argument in pods=*) pods=${argument#*=} ;; blocks=*) blocks=${argument#*=} ;; /*) paths+=("$argument") ;; *) masters+=("$argument") ;; esac
done
mapfile -t -O ${#paths[@]} paths < <([ ! -d /etc/containerd/certs.d ] || registry_mirrors; prepared_files; compgen -G '/etc/mainstay/registries/*')
# A member that kubelet starts without its data begins a new log, and ends when the leader counts on what it had
etcd_lost_its_data() {
  [ -f /etc/kubernetes/manifests/etcd.yaml ] || return 1
  [ -d /var/lib/etcd/member/wal ] || return 0
  [ -z "$ready" ] && ls -t /var/log/pods/kube-system_etcd-*/etcd/*.log 2> /dev/null | head -n 2 | xargs -r tail -qc 100000 |
    grep -q 'Was the raft log corrupted, truncated, or lost'
}
# beside all that follows, which takes as long
exec 9< <(
  [ ${#masters[@]} = 0 ] || timeout 1 bash -c "$(declare -f round_trip)"'; for master; do round_trip "$master" & done; wait' - "${masters[@]}" < /dev/null 2> /dev/null
)
exec 6< <([ ! -f /etc/kubernetes/manifests/etcd.yaml ] || cut_off_members 2> /dev/null)

now=${EPOCHREALTIME:-$(date +%s.%6N)} # bash 4 lacks it, which is said below
now=${now/./}
say clock "${now::-3}"
say architecture "$(uname -m)"
say_line init /proc/1/comm
say_line hostname /proc/sys/kernel/hostname
say_line machine-id /etc/machine-id
if [ -e /sys/fs/cgroup/cgroup.controllers ]; then say cgroup 2; else say cgroup 1; fi
for program in awk cmp find flock gzip pgrep tar; do
  command -v $program > /dev/null || say lacks $program
done
command -v curl > /dev/null || command -v wget > /dev/null || say lacks "curl or wget"
[ "${BASH_VERSINFO[0]}" -ge 5 ] || say lacks "bash 5"
say cpus "$(nproc)"
kernel_value MemTotal: /proc/meminfo
say memory-mib $((value / 1024))
value=$(stat -fc '%a * %S' /var/lib) || die "the free space in /var/lib could not be read" 74
say disk-free-mib $((value / 1048576))
while read -r value _; do [ "$value" = Filename ] || say swap "$value"; done < /proc/swaps
kernel_value CapBnd: /proc/1/status
say cap-sys-resource $(((0x$value >> 24) & 1))
conntrack=/proc/sys/net/netfilter/nf_conntrack_max
# it is there once its module is loaded, and in a container where the machine has it
if [ -w $conntrack ] || { [ ! -e $conntrack ] && ! systemd-detect-virt -cq; }; then say conntrack-writable 1; fi
# a nameserver on the host's loopback or link, or of an IP family that pods lack, is none for a pod; systemd-resolved keeps the real
# ones in a file of its own, which lies there until the next boot where it was stopped
# shellcheck disable=SC2016  # awk's fields
usable='$1 == "nameserver" && $2 !~ /^(127\.|::1$|fe80:)/ && index(pods, $2 ~ /:/ ? "ipv6" : "ipv4")'
nameservers() {
  [ -e "$1" ] || { echo 0; return; }
  awk -v pods="$pods" "$usable"' {count++} END {print count + 0}' "$1"
}
resolv_conf=/etc/resolv.conf
resolved=/run/systemd/resolve/resolv.conf
count=$(nameservers $resolv_conf)
if [ -f $resolved ] && [ "$count" = 0 ] && { systemctl is-active -q systemd-resolved || systemctl is-enabled -q systemd-resolved; } 2> /dev/null; then
  resolv_conf=$resolved
  count=$(nameservers $resolv_conf)
fi
say resolv-conf $resolv_conf
say nameservers "$count"
[ ! -f $resolv_conf ] || while read -r key value _ || [ -n "$key" ]; do
  [[ "$key $value" != 'nameserver 127.'* && "$key $value" != 'nameserver ::1' ]] || { say loopback-nameserver "$value"; break; }
done < $resolv_conf
find -L /etc/hosts ! -perm -o=r -printf 'hosts-unreadable 1\n' 2> /dev/null
for parameter in net.ipv4.ip_forward net.bridge.bridge-nf-call-iptables net.ipv6.conf.all.forwarding net.bridge.bridge-nf-call-ip6tables; do
  value=missing
  read -r value 2> /dev/null < "/proc/sys/${parameter//.//}"
  say parameter "$parameter $value"
done
awk '!/^[ \t]*#/ && $3 == "swap" && $4 !~ /noauto/ {print "swap-at-boot /etc/fstab"; exit}' /etc/fstab 2> /dev/null
# what needs no line there: a partition that systemd knows by its type, units of the owner's, zram
for unit in /run/systemd/generator*/*.*/*.swap /etc/systemd/system/*.*/{*.swap,dphys-swapfile.service,swapspace.service,zramswap.service}; do
  [ -e "$unit" ] && [[ $(< "$unit") != *SourcePath=/etc/fstab* ]] && ! [ "/etc/systemd/system/${unit##*/}" -ef /dev/null ] && say swap-at-boot "${unit##*/}"
done
# a node is yet to be made: is there room where it goes?
[ -e /etc/mainstay/stage ] || for folder in /usr/local/bin /usr/local/lib /opt/cni/bin /var/lib/containerd /var/lib/kubelet /var/lib/etcd; do
  there=$folder
  until [ -d "$there/" ]; do there=${there%/*}; done
  df -Pk "$there/" | awk -v folder=$folder 'NR == 2 {printf "mount %s %s %d ", folder, $6, $4 / 1024}'
  awk -v point="$(df -P "$there/" | awk 'NR == 2 {print $6}')" '$2 == point {options = $4} END {print (options ~ /^ro(,|$)/ ? "read-only" : options ~ /(^|,)noexec(,|$)/ ? "noexec" : "exec")}' /proc/mounts
done
# of a host whose first join broke off only what was there before it counts
if [ ! -f /etc/mainstay/stage ] || [ "$(< /etc/mainstay/stage)" != provisioned ]; then
  networks=$(find /etc/cni/net.d -mindepth 1 -maxdepth 1 -regextype posix-extended -regex '.*[.](conf|conflist|json)' ! -name '*mainstay*' 2> /dev/null)
  if [ -e /etc/mainstay/stage ]; then networks=$(grep -sxF "$networks" $cni_before); fi
  [ -z "$networks" ] || { say other-network 1; say hazard "other-network $(sort <<< "$networks" | head -n 1)"; }
  # In tables of iptables' a node's own rules let packets through before the policy drops them, and not before a rule that ends a chain
  command -v nft > /dev/null && nft list ruleset 2> /dev/null | awk '
    function found(what) {print "hazard " what (table == "ip6 filter" ? "-ipv6 " : " ") table " " chain; hook = ""}
    $1 == "table" {table = $2 " " $3}
    $1 == "chain" {chain = $2; hook = ""}
    /hook (forward|input) / {
      hook = /hook forward / ? "forwarded" : "incoming"
      if ((/policy drop/ || table == "inet firewalld") && (hook == "incoming" || (table != "ip filter" && table != "ip6 filter"))) found("drops-" hook)
      next
    }
    hook != "" {gsub(/counter packets [0-9]+ bytes [0-9]+/, ""); if ($1 == "drop" || $1 == "reject") found("rejects-" hook)}'
  [ -e /proc/sys/net/bridge/bridge-nf-call-iptables ] || modprobe -nq br_netfilter 2> /dev/null || say hazard "no-module br_netfilter"
  # a container has those of its machine
  [ -e /sys/module/vxlan ] || ! command -v modprobe > /dev/null || systemd-detect-virt -cq || modprobe -nq vxlan || say hazard "no-vxlan -"
  # what another network for pods left until the next boot
  ip -o -d link show type vxlan 2> /dev/null | awk '/ dstport 8472 / && / (external|id 1) / && $2 !~ /^flannel/ {sub(/[:@].*/, "", $2); print "hazard vxlan-taken " $2; exit}'
  [ -e /dev/kmsg ] || say hazard "no-kmsg -"
  df -Pk /var/lib | awk 'NR == 2 && $4 < $2 * 0.15 {print "hazard disk-nearly-full " int($4 * 100 / $2)}'
  # flags of an earlier kubelet, which would go before ours
  flags=$(sed -n 's/^ *KUBELET_EXTRA_ARGS=//p' /etc/default/kubelet 2> /dev/null | tr -d "\"'")
  [ -z "${flags// /}" ] || say hazard "kubelet-flags $flags"
  # connections of the host itself begin at ports of that range, but for those that are reserved
  awk -v RS='[ ,\n\t]+' '
    FNR == 1 {file++} file == 1 && FNR == 1 {first = $0} file == 1 && FNR == 2 {last = $0}
    file == 2 {split($0, port, "-"); if (port[1] <= 10250 && (port[2] ? port[2] : port[1]) >= 10250) reserved = 1}
    END {if (first <= 10250 && !reserved) print "hazard ports-lent " first "-" last}' /proc/sys/net/ipv4/ip_local_{port_range,reserved_ports} 2> /dev/null
  [ "$count" != 0 ] || awk '$1 == "nameserver" && $2 !~ /^(127\.|::1$)/ {print "hazard nameservers-unreached " $2; exit}' $resolv_conf 2> /dev/null
  # as hardening guides have it: install overlay /bin/false
  denied=()
  for module in overlay vxlan nf_conntrack br_netfilter; do
    [ ! -e /sys/module/$module ] && modprobe -nv $module 2> /dev/null | grep -qE '^install .*/(true|false)' && denied+=("$module")
  done
  [ ${#denied[@]} = 0 ] || say hazard "modules-denied ${denied[*]}"
  grep -qsw memory /sys/fs/cgroup/cgroup.controllers || [ -e /sys/fs/cgroup/memory ] || say hazard "memory-uncounted -"
  if grep -qs Y /sys/module/apparmor/parameters/enabled && [[ $(uname -rv) =~ ^([0-9]+)[.]([0-9]+).*Ubuntu ]]; then
    [ $((BASH_REMATCH[1] * 100 + BASH_REMATCH[2])) -lt 617 ] || say hazard "apparmor-signals -"
  fi
  pgrep -x fapolicyd > /dev/null && say hazard "programs-denied fapolicyd"
  # the C library and Go go by it alike; without that line /etc/hosts comes first
  awk '{sub(/#.*/, "")} sub(/^[ \t]*hosts:/, " ") {
    for (i = 1; i <= NF && $i != "files"; i++) {if ($i == "dns") dns = 1; if (dns && $i ~ /(NOTFOUND|!UNAVAIL|!SUCCESS)=return/) ends = 1}
    if (i > NF || ends) print "hazard hosts-unread /etc/nsswitch.conf"; else if (dns) print "hazard dns-first /etc/nsswitch.conf"
    exit
  }' /etc/nsswitch.conf 2> /dev/null
  has_default_route 4 || say hazard "no-default-route -"
  has_default_route 6 || say hazard "no-ipv6-default-route -"
  [ "$(stat -fc %T /var/lib/containerd 2> /dev/null || stat -fc %T /var/lib)" != zfs ] || say hazard "zfs /var/lib/containerd"
  # NetworkManager's part for clouds; on Red Hat's images
  ls -d /etc/systemd/system/*.wants/nm-cloud-setup.* > /dev/null 2>&1 && say hazard "cloud-routes nm-cloud-setup"
  grep -hsqE '^ *Unattended-Upgrade::Automatic-Reboot +"?(true|1|yes)' /etc/apt/apt.conf.d/* && say hazard "reboots-itself unattended-upgrades"
  grep -sqE '^ *reboot *= *when-' /etc/dnf/automatic.conf && ls /etc/systemd/system/*.wants/dnf*automatic*.timer > /dev/null 2>&1 && say hazard "reboots-itself dnf-automatic"
fi
# Finding the programs is slow. On a node, they matter only if one has a port of the ingress.
[ -e /etc/mainstay/stage ] && taken=$(ss -Hltn 'sport = :80 or sport = :443 or sport = :10254' 2> /dev/null) && [ -z "$taken" ] ||
  listeners | sed 's/^/listens /' | sort -u

# "blocks=" lists the digests of hosts blocks that the caller has. Such a block is not sent again: "BEFORE SHA256 AFTER"
hosts_around_known_block() {
  local begin end sum
  [ -n "$blocks" ] || return 1
  read -r begin end < <(awk '!begin && /^# BEGIN mainstay / {begin = NR} begin && /^# END mainstay / {print begin, NR; exit}' /etc/hosts) || return 1
  read -r sum _ < <(sed -n "1,${begin}d; ${end}q; p" /etc/hosts | sha256sum)
  [[ ,$blocks, = *,"$sum",* ]] || return 1
  say hosts-file "$(head -n "$begin" /etc/hosts | base64 -w0) $sum $(tail -n "+$end" /etc/hosts | base64 -w0)"
}
hosts_around_known_block 2> /dev/null || content hosts-file /etc/hosts
# A node that was released, or whose adoption has not finished, belongs to its owner.
if [ -e $unmanaged ]; then
  [ ! -e /etc/kubernetes/kubelet.conf ] || running=unmanaged
  [ ! -e /etc/kubernetes/kubelet.conf ] || [ ! -s $unmanaged ] || say trace $unmanaged
else
  content node-json /etc/mainstay/node.json
  content stage /etc/mainstay/stage
fi
# few processes: on a host under load each start of one counts
regular=()
for file in "${paths[@]}"; do [ ! -f "$file" ] || regular+=("$file"); done
say_digests file "${regular[@]}"
stat -L -c 'mode %a %n' "${paths[@]}" 2>/dev/null
units=$(systemctl show -p Id,ActiveState,UnitFileState containerd.service kubelet.service mainstay-{proxy,apiserver-watch,etcd-watch}.service \
  mainstay-{etcd-backup,renewal,defrag,metrics,volume-backup,volume-cleanup,acme}.timer \
  mainstay-{mtu,repair,virtual-ip,api-failover,node-failover,shutdown,firewall,wireguard}.service \
  systemd-networkd.service NetworkManager.service) ||
  [ ! -d /run/systemd/system ] || die "systemd does not report the state of its units"
id='' active=''
for value in $units; do
  case $value in Id=*) id=${value#*=} ;; ActiveState=*) active=${value#*=} ;; UnitFileState=*) say unit "${id%.service} $active ${value#*=}" ;; esac
done

report_preparation
report_shutdown
report_firewall
report_wireguard
[ -f /var/lib/mainstay/unsettled ] && say unsettled 1
wants_reboot && say wants-reboot 1
[ ! -e /etc/amazon-linux-release ] || [ -s /etc/dnf/vars/releasever ] || say hazard "release-locked -"
dpkg_was_interrupted && say hazard "dpkg-interrupted -"

# what Mainstay put here and is still as it was put
if [ -f /var/lib/mainstay/installed ]; then
  files=()
  while read -r _ _ _ file; do files+=("$file"); done < /var/lib/mainstay/installed
  stat -c '%s %Y %n' "${files[@]}" 2>/dev/null |
    awk 'NR == FNR {is[$0] = 1; next} ($2 " " $3 " " $4) in is {print "artifact " $1}' - /var/lib/mainstay/installed
fi
if [ -f /var/lib/mainstay/imported ] && [ -S /run/containerd/containerd.sock ]; then
  # If containerd does not respond, the images count as present until it does.
  if images=$(ctr -n k8s.io images ls -q 2>/dev/null); then missing_images "${images:--}"; else images=$(cut -d' ' -f2 /var/lib/mainstay/imported); fi
  awk 'NR == FNR {is[$0] = 1; next} $2 in is {print "artifact " $1; if ($3 == "addon") print "addon-image " $2}' - /var/lib/mainstay/imported <<< "$images"
fi
# what waits to be installed or to be passed on, by its name: it is verified before it is used
for file in /var/lib/mainstay/{artifacts,shared}/*; do
  [[ ! $file =~ /([0-9a-f]{64})([.]gz)?$ ]] || say file "${BASH_REMATCH[1]} $file"
done

# what of a cluster is here, ours or another's
for trace in /etc/kubernetes/kubelet.conf /etc/kubernetes/admin.conf /etc/kubernetes/manifests/etcd.yaml \
    /etc/kubernetes/manifests/kube-apiserver.yaml /etc/kubernetes/pki/ca.key /var/lib/etcd/member \
    /etc/rancher/k3s /etc/rancher/rke2 /var/lib/k0s /var/snap/microk8s; do
  [ -e "$trace" ] && say trace "$trace"
done
compgen -G '/var/lib/mainstay/retired/*.yaml' > /dev/null && say trace /var/lib/mainstay/retired
[ -e /var/lib/mainstay/upgrade/version ] && say trace /var/lib/mainstay/upgrade && say upgrades-to "$(cat /var/lib/mainstay/upgrade/version)"
[ -e /var/lib/mainstay/ca-rotation ] && say trace /var/lib/mainstay/ca-rotation
[ -e /run/mainstay/drill/fault ] && say trace /run/mainstay/drill
[ -e /var/lib/mainstay/etcd-restore/hold ] && say trace /var/lib/mainstay/etcd-restore/hold
[ -e /var/lib/mainstay/etcd-restore/state ] && grep -qsE ' (stopped|swapped|started)$' /var/lib/mainstay/etcd-restore/state &&
  say trace /var/lib/mainstay/etcd-restore/state
# somebody's who is using it?
[ -e /etc/mainstay/node.json ] || [ -e $unmanaged ] || running=$(pgrep -lx 'kubelet|kube-apiserver|k3s(-server|-agent)?|rke2|k0s|kubelite' | head -n 1)
# that of Kubernetes' packages begins anew every ten seconds until kubeadm gives it a cluster
if [[ ${running:-} = *kubelet ]] && [ ! -e /etc/kubernetes/kubelet.conf ]; then
  age=$(ps -o etimes= -p "${running%% *}" 2> /dev/null)
  [ "${age:-60}" -ge 10 ] || running=
fi
if [ -n "${running:-}" ]; then
  say foreign-node "$(
    case $running in *k3s*) kubectl=(k3s kubectl) ;; *) kubectl=(kubectl --kubeconfig /etc/kubernetes/admin.conf) ;; esac
    timeout 3 "${kubectl[@]}" get nodes --no-headers 2> /dev/null | awk '{version = $5} END {if (NR) printf "%d node%s, %s", NR, (NR > 1 ? "s" : ""), version}'
  )"
fi
# where its kubeconfigs lead, and by that of the administrator, or else of kubelet, the cluster's endpoint
kubeconfigs=()
for file in /etc/kubernetes/*.conf; do [ -f "$file" ] && kubeconfigs+=("$file"); done
[ ${#kubeconfigs[@]} = 0 ] || awk '
  sub(/^ *server: /, "") && !(FILENAME in server) {server[FILENAME] = $0}
  END {
    for (i = 1; i < ARGC; i++) {name = ARGV[i]; gsub(/.*\/|[.]conf$/, "", name); leads[name] = server[ARGV[i]]; print "kubeconfig " name " " leads[name]}
    if ("kubelet" in leads) print "cluster-endpoint " (leads["admin"] != "" ? leads["admin"] : leads["kubelet"])
  }' "${kubeconfigs[@]}"
for component in kube-apiserver kube-controller-manager kube-scheduler etcd; do
  content "manifest $component" /etc/kubernetes/manifests/$component.yaml
done
# without the file that pods' nameservers come from kubelet starts none
setting 'resolvConf: *"?' /var/lib/kubelet/config.yaml
value=${value%%\"*}
reads=${value:-$resolv_conf}
[ -e "$reads" ] || say nameservers-gone "$reads"
# The kubelet passes on only the first three nameservers. If unusable ones crowd out others, a new node gets a filtered copy. A node that
# has a kubelet stays with the kind of file that it has, because a change would restart it.
filtered=/etc/mainstay/pod-resolv.conf
loses_nameservers() {
  awk -v pods="$pods" '$1 == "nameserver" {all++} '"$usable"' && ++kept <= 3 && all > 3 {lost = 1} END {exit !lost}' $resolv_conf
}
if [ "$count" = 0 ]; then
  [ "$reads" != $filtered ] || content pod-resolv-conf $filtered
elif [ "$reads" = $filtered ] || { [ ! -e /var/lib/kubelet/config.yaml ] && loses_nameservers; }; then
  say pod-resolv-conf "$(awk -v pods="$pods" "($usable"' && ++kept <= 3) || $1 ~ /^(search|domain|options)$/' $resolv_conf | base64 -w0)"
fi
[ -s /etc/mainstay/kubelet-reads ] && kubelet_reads | grep -vxFf /etc/mainstay/kubelet-reads | while read -r _ file; do
  say changed "$file $(diff "$kubelet_read/${file##*/}" "$file" 2> /dev/null | grep '^[<>]' | cut -c1-200 | head -n 50 | base64 -w0)"
done
find_static_processes
ready=
if [ -f /etc/kubernetes/manifests/kube-apiserver.yaml ]; then
  setting ' *- --advertise-address=' /etc/kubernetes/manifests/kube-apiserver.yaml
  say advertises "$value"
  api_serves && ready=1 && say ready 1
  [ -n "$ready" ] || case $(etcd_says /health) in *'ALARM CORRUPT'*) say hazard "etcd-corrupt -" ;; esac
fi
if [ -e /etc/mainstay/stage ]; then
  report_setup
  other_manifests
  running_components
  disk_usage /var/lib/etcd /var/lib/kubelet /var/lib/containerd /var/lib/mainstay /var/log /etc/kubernetes \
    /var/log/pods /var/lib/cni /run
  [ -n "$ready" ] || etcd_crash
  link_mtu
  [ ! -e /var/lib/mainstay/network-policies ] || say policy-rules 1
  report_encryption
  stat -L -c 'permissions %a %U:%G %n' "${kubelet_private_files[@]}" /var/lib/etcd 2> /dev/null
  has_new_drop_ins && say new-drop-ins 1
fi
kubelet=/usr/local/bin/kubelet
if [ -x $kubelet ]; then
  # asking it takes a quarter of a second of a processor
  known=/run/mainstay/kubelet-version
  is=$(stat -c '%s %Y' $kubelet)
  size='' mtime='' version=''
  [ -f $known ] && read -r size mtime version < $known
  if [ "$size $mtime" != "$is" ] || [ -z "$version" ]; then
    version=$($kubelet --version 2>/dev/null | sed 's/^Kubernetes //')
    mkdir -p /run/mainstay && echo "$is $version" > $known
  fi
  say kubelet "$version"
fi

# what ties the node to names and addresses
virtual=''
{ read -r virtual < /run/mainstay-virtual-ip/address; } 2> /dev/null
ipv6_addresses=0
for value in $(all_addresses 2> /dev/null); do
  case $value in "$virtual" | 127.* | ::1 | fe80:*) continue ;; *:*) ipv6_addresses=$((ipv6_addresses + 1)) ;; esac
  say local-address "$value"
done
[ $ipv6_addresses -lt 2 ] || ip -6 -o address show deprecated 2> /dev/null |
  awk '{sub("/.*", "", $4); all = all "," $4} END {if (all) print "hazard deprecated-addresses " substr(all, 2)}'
[[ $pods != *,* ]] || second_addresses | sed 's/^/second-address /'
[ -d /etc/cloud/cloud.cfg.d ] && say cloud-init 1
content settled /etc/mainstay/address
[ -f /var/lib/mainstay/amending ] && sed 's/^/amending /' /var/lib/mainstay/amending
etcd_lost_its_data && say etcd-data-lost 1
if [ -d /var/lib/etcd/member ] && mounted=/proc/${static_processes[etcd]:-}/root/etc/hosts && [ ! "$mounted" -ef /etc/hosts ] && [ -e "$mounted" ]; then
  # Some cloud images replace the file at each boot. configure.sh also updates the copy that etcd has kept.
  block='/^# BEGIN mainstay /,/^# END mainstay /{/^#/!p}'
  [ "$(sed -n "$block" "$mounted")" = "$(sed -n "$block" /etc/hosts)" ] || say etcd-sees-other-hosts 1
fi
while read -ra words; do
  [[ ${words[1]:-} != masters || ${words[3]:-} = last-* ]] || say backend "${words[3]:-} ${words[4]:-}:${words[18]:-}"
done < <(ask_proxy 'show servers state masters')
fingerprints
! setting '# round trip class: ' /etc/mainstay/haproxy.cfg || say round-trip-class "${value% ms}"
for master in "${masters[@]}"; do say master-asked "$master"; done
while read -r value; do echo "$value"; done <&9
while read -r value; do echo "$value"; done <&6
say end ok
