#!/bin/sh
# Stands in for ipset in the image of kube-router 2.1.0, and works around three faults that later versions have fixed.
ipset=/usr/sbin/ipset
case ${1:-} in
  restore)
    # kube-router adds a prefix to the names of IPv6 sets, but its rules use the names without it.
    sed 's/inet6:KUBE-/KUBE-/g' | $ipset "$@"
    ;;
  save)
    # kube-router calls this after each synchronization to find unused sets. It also writes every set in the output back at the next
    # synchronization, with outdated members, even those of the other IP family and of other programs. So this prints nothing, and
    # destroys the unused sets itself.
    for set in $($ipset list -terse | awk '$1 == "Name:" {name = $2} $0 == "References: 0" && name ~ /^KUBE-(SRC|DST)-/ {print name}'); do
      $ipset destroy "$set"
    done
    # kube-router applies policies to IPv6 neighbor discovery, which cuts an isolated pod off completely. It keeps these rules, which
    # exempt those packets, ahead of the rules for pods.
    for chain in KUBE-ROUTER-INPUT KUBE-ROUTER-FORWARD KUBE-ROUTER-OUTPUT; do
      rules=$(ip6tables -w -S $chain 2> /dev/null) || break
      for type in 135 136; do
        case $rules in *"--icmpv6-type $type "*) ;; *) ip6tables -w -I $chain -p ipv6-icmp --icmpv6-type $type -j RETURN ;; esac
      done
    done
    # kube-router exits if this command fails.
    exit 0
    ;;
  *) exec $ipset "$@" ;;
esac
