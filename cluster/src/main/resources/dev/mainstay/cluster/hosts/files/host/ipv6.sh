#!/bin/bash
# Prepares this host for pods with IPv6 addresses, whenever kubelet starts. $1: dual-stack where pods have IPv4 addresses, too.
# Written by Mainstay; changes are undone by the next apply.
set -u
rm -f /run/mainstay/node-ip.env
# a host that forwards packets listens to its routers only if told so, and asks them only then: before it begins to forward. Pods are
# no routers
for file in /proc/sys/net/ipv6/conf/*/accept_ra; do
  interface=${file%/*}
  interface=${interface##*/}
  case $interface in all | default | lo | cni0) continue ;; esac
  [ "$(< "$file")" != 1 ] || [ -e "/sys/class/net/$interface/brport" ] || echo 2 > "$file"
done
forwarding=/proc/sys/net/ipv6/conf/all/forwarding
[ "$(< $forwarding)" = 1 ] || echo 1 > $forwarding
[ "${1:-}" = dual-stack ] || exit 0
# kubelet finds out one address by itself. The first one is that at which others reach this node
name=$(sed -n 's/.*"node": *"\([^"]*\)".*/\1/p' /etc/mainstay/node.json)
first=$(sed -n '/^# BEGIN mainstay /,/^# END mainstay /p' /etc/hosts | awk -v name="$name" '$3 == name {print $1; exit}')
case $first in *:*) other=-4 ;; *) other=-6 ;; esac
# An adopted node keeps the second address that kubeadm was given.
given=$(sed -nE "s/.*--node-ip=$first,([0-9a-fA-F.:]+).*/\1/p" /var/lib/kubelet/kubeadm-flags.env 2> /dev/null)
# it may get one or the other a moment after the network is up. Behind address translation it has another one than the first, and
# kubelet would not start with an address that the host lacks
for _ in {1..20}; do
  second=
  interface=$(ip -o address show | awk -v first="$first" '{split($4, at, "/")} at[1] == first {print $2; exit}')
  [ -z "$interface" ] ||
    second=$(ip $other -o address show dev "$interface" scope global | awk '!/temporary|deprecated|tentative/ {split($4, at, "/"); print at[1]; exit}')
  [ -z "$interface" ] || [ -z "$given" ] || [ -z "$(ip -o address show to "$given")" ] || second=$given
  if [ -n "$second" ] && [ "$second" = "${given:-$second}" ]; then break; fi
  sleep 0.5
done
mkdir -p /run/mainstay
[ -z "$second" ] || echo "KUBELET_NODE_IP=--node-ip=$first,$second" > /run/mainstay/node-ip.env
