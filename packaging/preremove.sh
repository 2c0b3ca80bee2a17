#!/bin/sh
# Stops the services when the package is removed, but not when it is upgraded. Their data and their users are kept.
[ -d /run/systemd/system ] || exit 0
case $1 in
  remove | 0)
    systemctl disable --now mainstay.service || true
    systemctl stop 'mainstay-autopilot@*.service' || true
    systemctl disable mainstay-autopilot@.service || true
    ;;
esac
