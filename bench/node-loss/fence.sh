#!/bin/bash
# A fence script for playgrounds: asks bmc.sh at $BMC_ADDRESS and $BMC_PORT to power node $1 off.
set -eu
exec 3<> "/dev/tcp/$BMC_ADDRESS/$BMC_PORT"
echo "${1%%.*} $BMC_PASSWORD" >&3
read -r -t 60 -u 3 answer
echo "the BMC reports: $answer"
[ "$answer" = off ]
