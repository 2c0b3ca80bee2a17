# Removes the firewall rules and ipsets of the NetworkPolicy controller. They stay in force after the controller has exited.
# This directory exists on every node where Mainstay's controller has started.
policy_marker=/var/lib/mainstay/network-policies
# Prints the commands for iptables-restore that remove the controller's chains from the filter table on standard input.
policy_chain_removal() {
  awk -v ours='^KUBE-(ROUTER-(INPUT|FORWARD|OUTPUT)$|NWPLCY-|POD-FW-)' '
    /^:/ && substr($1, 2) ~ ours {flush = flush "-F " substr($1, 2) "\n"; remove = remove "-X " substr($1, 2) "\n"}
    $1 == "-A" && $2 !~ ours && $(NF - 1) == "-j" && $NF ~ ours {jumps = jumps "-D" substr($0, 3) "\n"}
    END {if (remove) printf "*filter\n%s%s%sCOMMIT\n", jumps, flush, remove}'
}
remove_policy_chains() {
  local tool commands programs=(iptables ip6tables "$tools/bin/iptables" "$tools/bin/ip6tables")
  # The controller may have used another backend than the host's iptables. The legacy programs would load kernel modules if run needlessly.
  ! grep -qsx filter /proc/net/ip_tables_names || programs+=(iptables-legacy)
  ! grep -qsx filter /proc/net/ip6_tables_names || programs+=(ip6tables-legacy)
  for tool in "${programs[@]}"; do
    commands=$("$tool-save" -t filter 2> /dev/null | policy_chain_removal)
    [ -z "$commands" ] || "$tool-restore" --wait --noflush <<< "$commands" || return 1
  done
}
# $@: the command that runs ipset.
destroy_policy_sets() {
  local sets set try
  sets=$("$@" list -n) || return 1
  for set in $(grep -E '^(inet6:)?KUBE-(SRC|DST)-' <<< "$sets" || true); do
    # The kernel releases a set a moment after its last rule was deleted.
    for try in {1..20}; do
      ! "$@" destroy "$set" 2> /dev/null || continue 2
      [ "$try" = 20 ] || sleep 0.25
    done
    "$@" destroy "$set" || return 1
  done
}
# Most hosts have no ipset program, but the images of kube-router and kube-proxy do.
remove_policy_sets() {
  local image root=/run/mainstay/image-ipset status=1
  if command -v ipset > /dev/null; then
    destroy_policy_sets ipset
    return
  fi
  ctr -n k8s.io images unmount --rm $root > /dev/null 2>&1 || true
  mkdir -p $root
  for image in $(ctr -n k8s.io images ls -q | grep -E '/kube-(router|proxy):' | sort); do
    ctr -n k8s.io images mount "$image" $root > /dev/null 2>&1 || continue
    ! destroy_policy_sets chroot $root ipset || status=0
    ctr -n k8s.io images unmount --rm $root > /dev/null 2>&1 || true
    [ $status != 0 ] || break
  done
  rmdir $root 2> /dev/null || true
  return $status
}
# Whether a kube-router enforces policies in this host's network. Mainstay's own has exited when this is called.
runs_other_policy_controller() {
  local pid
  for pid in $(pgrep -x kube-router); do
    if [ "/proc/$pid/ns/net" -ef /proc/self/ns/net ] && ! grep -qszxE -e '--run-firewall=(false|0)' "/proc/$pid/cmdline"; then return 0; fi
  done
  return 1
}
# Removes the rules if Mainstay's controller created them. A kube-router that the user runs has taken them over, so they stay in that case.
forget_network_policies() {
  [ -e $policy_marker ] || return 0
  runs_other_policy_controller || { remove_policy_chains && remove_policy_sets; } || return 1
  rm -rf $policy_marker
}
