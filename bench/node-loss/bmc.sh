#!/usr/bin/env bash
# Stands in for the BMCs of a playground's hosts. It powers a host off when fence.sh sends the right password.
# Usage: BMC_PASSWORD=... bench/node-loss/bmc.sh PLAYGROUND BRIDGE_ADDRESS PORT
set -euo pipefail
: "${BMC_PASSWORD:?}"
cd "$(dirname "$0")"
[ $# != 3 ] || exec socat "TCP-LISTEN:$3,bind=$2,reuseaddr,fork" "EXEC:./bmc.sh $1,nofork"

read -r -t 5 host password
[[ $password == "$BMC_PASSWORD" && $host =~ ^[a-z0-9][a-z0-9-]*$ ]] || { echo denied; exit; }
../../mainstay playground stop --name "$1" "$host" < /dev/null >&2
echo off
