#!/usr/bin/env bash
# Stands in for the BMCs of a playground's hosts. It powers a host off when fence.sh sends the right password.
# Usage: BMC_PASSWORD=... bench/node-loss/bmc.sh PLAYGROUND BRIDGE_ADDRESS PORT
set -euo pipefail
: "${BMC_PASSWORD:?}"
cd "$(dirname "$0")"
[ $# != 3 ] || exec socat "TCP-LISTEN:$3,bind=$2,reuseaddr,fork" "EXEC:./bmc.sh $1,nofork"

read -r -t 5 host password
[[ $password == "$BMC_PASSWORD" && $host =~ ^[a-z0-9][a-z0-9-]*$ ]] || { echo denied; exit; }
name=$1
. ../harness.sh
trap 'rm -rf "$out"' EXIT
# `playground stop` starts a JVM, which would take the cores from the cluster. The drill leaves SSH open.
ssh_options=(-n -o ConnectTimeout=5 -o ServerAliveInterval=1)
[ "$(over_ssh "$host" 'echo accepted; poweroff --force --no-sync' 2> /dev/null)" = accepted ]
while socat -u /dev/null "TCP:$(address "$host"):22,connect-timeout=1" 2> /dev/null; do sleep 0.2; done
echo off
