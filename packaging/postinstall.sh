#!/bin/sh
# Creates the users of the services. The services stay disabled, and running ones are restarted.
set -e
create_user() {
  getent passwd "$1" > /dev/null || ! command -v useradd > /dev/null ||
    useradd --system --user-group --home-dir "$2" --shell /usr/sbin/nologin "$1"
}
create_user mainstay /var/lib/mainstay-server
create_user mainstay-autopilot /var/lib/mainstay-autopilot
if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || true
  systemctl try-restart mainstay.service 'mainstay-autopilot@*.service' || true
fi
