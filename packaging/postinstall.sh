#!/bin/sh
# Creates the user of mainstay.service. The service stays disabled, and a running one is restarted.
set -e
getent passwd mainstay > /dev/null || ! command -v useradd > /dev/null ||
  useradd --system --user-group --home-dir /var/lib/mainstay-server --shell /usr/sbin/nologin mainstay
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || true
  systemctl try-restart mainstay.service || true
fi
