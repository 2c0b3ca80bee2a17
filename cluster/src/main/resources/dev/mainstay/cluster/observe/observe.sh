# Reports the state of a host, as HostReport reads it. Changes nothing.
# $1: how many seconds to wait for a step that is running on the host. With 0, the report may show a step that is half done.
# The other arguments are:
#   pods=FAMILIES   the IP families of pods: ipv4, ipv6 or ipv4,ipv6
#   blocks=DIGESTS  the blocks of /etc/hosts that the caller has
#   probe           send full-size packets to some other nodes
#   /PATH           a file whose digest and mode are wanted
#   ADDRESS         a master whose latency is wanted
# Needs: certificates certificates/damage checks/hosts/health encryption/keys failed-reads hosts/containerd/drop-ins network/firewall/table network/wireguard/report nodes/repair/setup nodes/shutdown/state observe/machine observe/new-host observe/round-trips observe/runtime
set +e
stop_on_failed_reads
if [ "$1" != 0 ] && [ -e /run/mainstay/step.lock ]; then
  flock -s -w "$1" /run/mainstay/step.lock true || fail host-busy "a step of an earlier run has been running on this host for $(($1 / 60)) minutes"
fi
paths=() masters=() pods=ipv4,ipv6 blocks='' probe=''
for argument in "${@:2}"; do
  case $argument in
    pods=*) pods=${argument#*=} ;;
    blocks=*) blocks=${argument#*=} ;;
    probe) probe=yes ;;
    /*) paths+=("$argument") ;;
    *) masters+=("$argument") ;;
  esac
done

# These wait for other hosts, so they run in the background.
waiting=()
[ ${#masters[@]} = 0 ] || { exec {output}< <(with_time_limit 1 round_trips "${masters[@]}" 2> /dev/null) && waiting+=("$output"); }
[ -z "$probe" ] || { exec {output}< <(report_stalled_peers) && waiting+=("$output"); }

now=${EPOCHREALTIME:-$(date +%s.%6N)} # Bash 4 lacks it.
now=${now/./}
say clock "${now::-3}"
say pod-families "$pods"
# A node that was released, or whose adoption has not finished, belongs to its owner.
[ -e $unmanaged ] || say_files /etc/mainstay/{node.json,stage}
say_files /etc/mainstay/address /var/lib/mainstay/amending
say_existing exists /var/lib/mainstay/unsettled /etc/cloud/cloud.cfg.d
use_static_processes

report_files "${paths[@]}"
report_hosts_file
report_machine
report_kernel
report_swap
report_packages
report_preparation
report_units
report_artifacts
report_traces
report_foreign_node
report_kubeconfigs
report_kubelet
report_edits
report_static_pods
report_control_plane
report_shutdown
report_firewall
report_wireguard
report_health
cut_off_members

if [ -e /etc/mainstay/stage ]; then
  report_disks /var/lib/{etcd,kubelet,containerd,mainstay} /var/log /etc/kubernetes /var/log/pods /var/lib/cni /run
  report_setup
  report_encryption
  report_damage
  report_stale_components
  certificates_here disk
  say_existing restricted "${kubelet_private_files[@]}" /var/lib/etcd
  say_existing policy-rules /var/lib/mainstay/network-policies
  ! has_new_drop_ins || say new-drop-ins 1
else
  say without-stage 1
  report_disks
  report_mounts
fi
read_text /etc/mainstay/stage && [ "${text%$'\n'}" = provisioned ] || { say new-host 1; report_hazards; }
# Finding the programs is slow. On a node, they matter only if one has a port of the ingress.
[ -e /etc/mainstay/stage ] && ! may_listen_for_ingress || listeners | sed 's/^/listens /' | sort -u
report_addresses
[[ $pods != *,* ]] || second_addresses | sed 's/^/second-address /'

! read_text /etc/mainstay/haproxy.cfg || [[ ! $text =~ '# round trip class: '([0-9]+) ]] || say round-trip-class "${BASH_REMATCH[1]}"
for master in "${masters[@]}"; do say master-asked "$master"; done
for output in "${waiting[@]}"; do
  read -r -N 1000000 -u "$output" text
  printf %s "$text"
done
say end ok
