# Inspects a host that is not a finished node. These checks start many programs, which a node is spared.
# Needs: observe/network ownership report
# Prints "mount DIRECTORY MOUNT_POINT FREE_MIB OPTION" for the directories of a node.
report_mounts() {
  local folder there
  for folder in /usr/local/bin /usr/local/lib /opt/cni/bin /var/lib/containerd /var/lib/kubelet /var/lib/etcd; do
    there=$folder
    until [ -d "$there/" ]; do there=${there%/*}; done
    df -Pk "$there/" | awk -v folder=$folder 'NR == 2 {printf "mount %s %s %d ", folder, $6, $4 / 1024}'
    awk -v point="$(df -P "$there/" | awk 'NR == 2 {print $6}')" '$2 == point {options = $4} END {print (options ~ /^ro(,|$)/ ? "read-only" : options ~ /(^|,)noexec(,|$)/ ? "noexec" : "exec")}' /proc/mounts
  done
}
# Prints "hazard NAME DETAIL" for each condition that may harm a node. After an interrupted join, only what was there before counts.
report_hazards() {
  local networks flags module denied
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
}
# Prints "foreign-node SIZE" if the host runs Kubernetes for somebody else.
report_foreign_node() {
  local running='' age kubectl
  if [ -e $unmanaged ]; then
    [ ! -e /etc/kubernetes/kubelet.conf ] || running=unmanaged
  elif [ ! -e /etc/mainstay/node.json ]; then
    running=$(pgrep -lx 'kubelet|kube-apiserver|k3s(-server|-agent)?|rke2|k0s|kubelite' | head -n 1)
  fi
  # The kubelet of Kubernetes' packages restarts every ten seconds until kubeadm gives it a cluster.
  if [[ $running = *kubelet ]] && [ ! -e /etc/kubernetes/kubelet.conf ]; then
    age=$(ps -o etimes= -p "${running%% *}" 2> /dev/null)
    [ "${age:-60}" -ge 10 ] || running=
  fi
  if [ -n "$running" ]; then
    say foreign-node "$(
      case $running in *k3s*) kubectl=(k3s kubectl) ;; *) kubectl=(kubectl --kubeconfig /etc/kubernetes/admin.conf) ;; esac
      timeout 3 "${kubectl[@]}" get nodes --no-headers 2> /dev/null | awk '{version = $5} END {if (NR) printf "%d node%s, %s", NR, (NR > 1 ? "s" : ""), version}'
    )"
  fi
}
