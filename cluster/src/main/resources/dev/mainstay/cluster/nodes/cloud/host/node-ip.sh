#!/bin/bash
# Sets the kubelet's --node-ip flag whenever it starts. With a cloud provider, a Node would otherwise have no address until the controller
# has initialized it, and the pod network could not start.
# Written by Mainstay; changes are undone by the next apply.
set -u
flag=/run/mainstay/node-ip.env
# In a dual-stack cluster, ipv6.sh has just written both addresses.
! grep -qs , $flag || exit 0
name=$(sed -n 's/.*"node": *"\([^"]*\)".*/\1/p' /etc/mainstay/node.json)
address=$(sed -n '/^# BEGIN mainstay /,/^# END mainstay /p' /etc/hosts | awk -v name="$name" '$3 == name {print $1; exit}')
# Behind NAT the host does not have that address. With the unspecified address, the kubelet uses the one of the default route.
case $address in *:*) chosen=:: ;; *) chosen=0.0.0.0 ;; esac
# DHCP may assign the address a moment after the network is up.
for _ in {1..20}; do
  if ip -o address show | awk -v address="$address" '{split($4, at, "/")} at[1] == address {found = 1} END {exit !found}'; then
    chosen=$address
    break
  fi
  sleep 0.5
done
mkdir -p /run/mainstay
echo "KUBELET_NODE_IP=--node-ip=$chosen" > $flag
