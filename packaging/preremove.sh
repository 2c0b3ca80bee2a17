#!/bin/sh
# Stops the server when the package is removed, but not when it is upgraded. Its data and its user are kept.
case $1 in
  remove | 0) [ ! -d /run/systemd/system ] || systemctl disable --now mainstay.service || true ;;
esac
