# Writes files and brings the units up. Standard input: MODE PATH BASE64 a line. /etc/hosts is rewritten in
# place, because containers have it mounted by inode; $2 is the sha256 that it must have before. $3: reload-proxy, -, or
# first-master if a later step starts the node controller.
# Then the addresses that nodes had before: connections to and from them are dead and would be waited for.
# Needs: address-change digest failover/remove hosts/delivery/archives files hosts-file input leftovers ownership hosts/containerd/containerd hosts/containerd/drop-ins network/firewall/remove node nodes/shutdown/logind proxy step-lock hosts/remove-volume-backup
take_input "$1"
one_at_a_time
mkdir -p /var/lib/mainstay
# what was written but not yet acted upon, also by a run that broke off in between
unsettled=/var/lib/mainstay/unsettled
touch $unsettled
expected=$2 option=$3
[ "$option" != reload-proxy ] || echo /etc/mainstay/haproxy.cfg >> $unsettled
shift 3
for address in "$@"; do echo "$address" >> $stale; done
# Where hosts file $1 leads the names in the proxy's configuration. HAProxy looks there only when it is loaded, and is loaded anew
# only for that: the process that keeps the sessions there are probes nobody any more
proxy_leads() {
  [ -f /etc/mainstay/haproxy.cfg ] || return 0
  awk 'FNR == NR { for (i = 1; i <= NF; i++) { sub(/^ipv[46]@/, "", $i); sub(/:[0-9]+$/, "", $i); wanted[$i] }; next }
       !/^#/ { for (i = 2; i <= NF && $i !~ /^#/; i++) if ($i in wanted) print $i, $1 }' /etc/mainstay/haproxy.cfg "$1" | sort
}
# Keeps what somebody else wrote into file $1 before ours takes its place, for reset.sh. No other name of ours is also others';
# a file of ours without the mark must never change its content, or the old one would be taken for somebody's.
keep_theirs() {
  case $1 in /etc/crictl.yaml | /etc/containerd/certs.d/*) ;; *) return 0 ;; esac
  [ -f "$1" ] && [ ! -e "$kept$1" ] && ! grep -qxF "$mark" "$1" || return 0
  mkdir -p "$(dirname "$kept$1")"
  cp -pL "$1" "$kept$1.mainstay-new"
  replace_file "$kept$1"
}
# If another program has replaced /etc/hosts, etcd still mounts the old file. If this fails, the next plan restarts etcd.
update_hosts_of_etcd() {
  local pid mounted remount
  pid=$(static_process etcd)
  mounted=/proc/$pid/root/etc/hosts
  [ -n "$pid" ] && [ -f "$mounted" ] && [ ! "$mounted" -ef /etc/hosts ] || return 0
  remount=("$tools/bin/mount" --namespace "$pid" --no-mtab --no-canonicalize none /etc/hosts -o)
  "${remount[@]}" remount,bind,rw || return
  write_hosts /var/lib/mainstay/hosts "$mounted"
  "${remount[@]}" remount,bind,ro
}
# The owner has reset a released node, which now joins as a new one.
[ -e /etc/kubernetes/kubelet.conf ] || rm -f $unmanaged
# before the first cluster of ours brings its own
if [ ! -e /etc/mainstay/node.json ] && [ ! -e $cni_before ]; then
  theirs=$(for directory in /etc/cni/net.d /opt/cni/bin; do [ ! -d $directory ] || find $directory -mindepth 1 -maxdepth 1 || exit; done)
  theirs=$(grep -vxF "$(cut -d' ' -f4 /var/lib/mainstay/installed 2> /dev/null)" <<< "$theirs") || [ $? = 1 ]
  if [ -n "$theirs" ]; then
    mkdir -p /etc/mainstay
    echo "$theirs" > $cni_before.mainstay-new
    replace_file $cni_before
  fi
fi
# without it HAProxy refuses a master's configuration
if [ "$(cat /etc/mainstay/stage 2> /dev/null)" = provisioned ] && [ -f /etc/kubernetes/pki/ca.crt ] && ! has_authority; then
  lay_authority
  echo /etc/mainstay/haproxy.cfg >> $unsettled
fi
while read -r mode path data; do
  [ -d "${path%/*}/" ] || mkdir -p "${path%/*}"
  if [ "$path" = /etc/hosts ]; then
    [ -e /etc/hosts ] || : > /etc/hosts
    # The node may have repaired the file since it was inspected.
    [ "$(hosts_digest)" = "$expected" ] || cmp -s /etc/hosts <(base64 -d <<< "$data") || hosts_changed
    # whole and on disk first: from it the file is written again when the host goes down in the middle
    printf '%s' "$data" | base64 -d > /var/lib/mainstay/hosts.new
    replace_file /var/lib/mainstay/hosts /var/lib/mainstay/hosts.new
    if [ "$(proxy_leads /etc/hosts)" != "$(proxy_leads /var/lib/mainstay/hosts)" ] || [ -n "$(find -L /etc/hosts ! -perm -o=r)" ]; then
      echo "$path" >> $unsettled
    fi
    # the local proxy is not root
    chmod a+r /etc/hosts
    write_hosts /var/lib/mainstay/hosts
    [ ! -f /etc/kubernetes/manifests/etcd.yaml ] || update_hosts_of_etcd || true
    close_stale
    continue
  fi
  # before the file is written: with a bad drop-in, containerd would fail at the next boot
  [ "$path" != /etc/mainstay/containerd.toml ] || check_drop_ins < <(base64 -d <<< "$data")
  if [ "$mode" = absent ]; then
    [ -e "$path" ] || continue
    case $path in *.timer)
      systemctl disable -q --now "${path##*/}"
      systemctl stop "$(basename "$path" .timer).service" 2> /dev/null || true # gone already
      # A timer fails if systemd notices first that its service is gone. It would stay listed as a failed unit.
      systemctl reset-failed "${path##*/}" "$(basename "$path" .timer).service" 2> /dev/null || true
      ;;
    esac
    case $path in */mainstay-shutdown.service) systemctl disable -q --now mainstay-shutdown.service ;; esac
    case $path in */mainstay-firewall.service | /etc/mainstay/firewall.sh)
      echo /etc/systemd/system/mainstay-firewall.service >> $unsettled
      remove_firewall
      ;;
    esac
    # The unit needs its script to stop.
    case $path in */mainstay-mtu.service | /etc/mainstay/mtu.sh) systemctl disable -q --now mainstay-mtu.service 2> /dev/null || true ;; esac
    case $path in */mainstay-*-failover.service) systemctl disable -q --now "${path##*/}" && forget_failover ;; esac
    case $path in */mainstay-node-failover.service) remove_unused_runtime node-failover ;; esac
    case $path in */mainstay-acme.timer) remove_archives lego && remove_unused_runtime acme ;; esac
    case $path in */mainstay-volume-backup.timer) forget_volume_backups ;; esac
    # A service that did not stop cleanly would stay listed as a failed unit.
    case $path in */mainstay-*.service) systemctl reset-failed "${path##*/}" 2> /dev/null || true ;; esac
    # what it said of its last run would raise alarms for ever; one that runs would say it once more
    case $path in */mainstay-etcd-backup.timer) forget_metrics mainstay-etcd-backup ;; esac
    echo "$path" >> $unsettled
    if [ -e "$kept$path" ]; then replace_file "$path" "$kept$path"; else rm -f "$path"; fi
    # an empty directory of a registry would hide _default
    case $path in
      /etc/containerd/certs.d/*) rmdir "${path%/*}" /etc/containerd/certs.d /etc/containerd 2> /dev/null || true ;;
      /etc/mainstay/registries/*) rmdir "${path%/*}" 2> /dev/null || true ;;
    esac
    continue
  fi
  (umask 077 && printf '%s' "$data" | base64 -d > "$path.mainstay-new")
  chmod "$mode" "$path.mainstay-new"
  if cmp -s "$path" "$path.mainstay-new"; then
    rm -f "$path.mainstay-new"
    # who has read it already goes on
    [ "$(stat -L -c %a "$path")" = "$mode" ] || chmod "$mode" "$path"
    continue
  fi
  keep_theirs "$path"
  if [ "$path" = /etc/mainstay/haproxy.cfg ]; then
    haproxy -c -q -f "$path.mainstay-new" || { rm -f "$path.mainstay-new"; die "HAProxy rejects its new configuration; the running configuration is unchanged" 65; }
  fi
  echo "$path" >> $unsettled
  replace_file "$path"
done < "$input"
has_changed() { grep -qxF "$1" $unsettled; }

if grep -q "^/etc/systemd/system/" $unsettled; then systemctl daemon-reload; fi
if has_changed /etc/systemd/network/00-mainstay.network; then
  # it takes up whatever else was written since: when that counts is for its owner to say
  since=$(TZ=UTC systemctl show -p ActiveEnterTimestamp --value systemd-networkd.service)
  if [ -n "$(find -L /etc/systemd/network /run/systemd/network -type f -newermt "$since" ! -name 00-mainstay.network 2> /dev/null)" ]; then
    echo "the setting that makes systemd-networkd ignore pod interfaces takes effect at its next reload (networkctl reload)"
  else
    networkctl reload 2> /dev/null || true # on a busy host it may answer too late, and yet do it
  fi
fi
if has_changed /etc/NetworkManager/conf.d/99-mainstay.conf; then
  # its connections stay as they are
  systemctl reload NetworkManager.service || echo "the setting that makes NetworkManager ignore pod interfaces takes effect at its next restart"
fi
if has_changed $logind_drop_in; then reload_logind; fi
if has_changed /etc/modules-load.d/mainstay.conf; then
  for module in overlay br_netfilter nf_conntrack; do
    modprobe -q $module 2>/dev/null || true # built in, or a container: the check below tells
  done
fi
[ ! -e /etc/mainstay/ipv6.sh ] || bash /etc/mainstay/ipv6.sh
# as the kernel has them: other tools may have set them since
parameters=/etc/sysctl.d/99-zz-mainstay.conf
if [ -f $parameters ]; then
  while IFS=' =' read -r key value; do
    case $key in ''|'#'*) continue ;; esac
    file=/proc/sys/${key//.//}
    case $key in net.bridge.*) [ -e "$file" ] || modprobe -q br_netfilter 2> /dev/null || true ;; esac
    [ "$(cat "$file" 2>/dev/null)" = "$value" ] || printf '%s' "$value" > "$file" 2>/dev/null || die "cannot set $key to $value" 5
  done < $parameters
fi
firewall_failed=
[ ! -f /etc/mainstay/firewall.sh ] || bash /etc/mainstay/firewall.sh load || firewall_failed=yes
units="containerd.service kubelet.service mainstay-proxy.service mainstay-hosts.service"
timers='etcd-backup renewal defrag metrics volume-backup volume-cleanup acme' services='repair api-failover node-failover shutdown mtu firewall wireguard'
for unit in $(printf 'mainstay-%s.timer ' $timers; printf 'mainstay-%s.service ' $services apiserver-watch etcd-watch); do
  [ ! -f /etc/systemd/system/$unit ] || units+=" $unit"
done
# enabling reads all units anew, which takes a second
if [ "$(systemctl is-enabled $units 2>/dev/null | grep -cx enabled)" != "$(wc -w <<< "$units")" ]; then
  enabled=$(systemctl enable -q $units 2>&1) || die "$enabled"
fi
# UNIT [FILE...]: starts a unit that not every node has, or restarts it if the unit or one of the files has changed
keep_running() {
  local unit=$1 file stale=
  shift
  [ -f "/etc/systemd/system/$unit" ] || return 0
  for file in "/etc/systemd/system/$unit" "$@"; do
    if has_changed "$file"; then stale=yes; fi
  done
  if [ -n "$stale" ] || ! systemctl is-active -q "$unit"; then
    # units that are read anew while another reload goes on may be missing
    systemctl restart "$unit" 2> /dev/null || { systemctl daemon-reload && systemctl restart "$unit"; }
  fi
}
for name in $timers; do keep_running "mainstay-$name.timer"; done
[ "$option" != first-master ] || systemctl is-active -q mainstay-node-failover.service || services=${services/node-failover/}
for name in $services; do keep_running "mainstay-$name.service" "/etc/mainstay/$name.sh"; done
keep_running mainstay-apiserver-watch.service /etc/mainstay/watch-apiserver.sh
keep_running mainstay-etcd-watch.service /etc/mainstay/watch-etcd.sh
if has_changed /etc/mainstay/containerd.toml || has_changed /etc/systemd/system/containerd.service ||
  has_changed /etc/systemd/system/containerd.service.d/mainstay-proxy.conf || has_changed /etc/mainstay/containerd-proxy.env ||
  has_changed /etc/mainstay/registries/logins.toml || has_new_drop_ins; then
  check_drop_ins < /etc/mainstay/containerd.toml
  systemctl restart containerd.service
elif ! systemctl is-active -q containerd.service; then
  systemctl start containerd.service
fi
if ! systemctl is-active -q mainstay-proxy.service; then
  systemctl restart mainstay-proxy.service
elif has_changed /etc/systemd/system/mainstay-proxy.service || has_changed /etc/mainstay/haproxy.cfg || has_changed /etc/hosts; then
  # no session is lost; what else its unit says counts from its next start on
  systemctl reload mainstay-proxy.service
fi
close_stale
if { has_changed /etc/systemd/system/kubelet.service.d/10-kubeadm.conf || has_changed /etc/systemd/system/kubelet.service; } &&
  systemctl is-active -q kubelet.service; then
  systemctl restart kubelet.service
fi
# a node's, that somebody stopped; while etcd is restored its unit has a condition that holds it
if [ "$(cat /etc/mainstay/stage 2> /dev/null)" = provisioned ] && ! systemctl is-active -q kubelet.service; then
  systemctl start kubelet.service
fi
for unit in containerd mainstay-proxy; do
  systemctl is-active -q $unit.service || {
    journalctl -u $unit.service -n 5 --no-pager -o cat >&2
    die "$unit.service is not running"
  }
done
# Rules that have loaded before must not prevent a repair if they fail now. The status reports that.
if [ -n "$firewall_failed" ] && has_changed /etc/mainstay/firewall.nft; then
  die "the firewall rules cannot be loaded; if the kernel does not support them, set network.firewall to false"
fi
rm -f $unsettled $stale
