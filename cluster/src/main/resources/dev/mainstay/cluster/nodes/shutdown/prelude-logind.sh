# Changes the host's settings for graceful node shutdown.
# Needs: nodes/shutdown/state
# Older versions of the unit cannot be reloaded. If logind is not running, it reads the files when it starts.
reload_logind() { systemctl kill -s HUP systemd-logind.service 2> /dev/null || true; }
remove_graceful_shutdown() {
  if [ -e /etc/systemd/system/mainstay-shutdown.service ]; then
    systemctl disable -q --now --no-reload mainstay-shutdown.service || true
    rm /etc/systemd/system/mainstay-shutdown.service
  fi
  if [ -e $logind_drop_in ]; then
    # The kubelet writes its own file if it finds the delay too short.
    rm -f "${logind_drop_in%/*}/99-kubelet.conf" $logind_drop_in
    reload_logind
  fi
  rmdir "${logind_drop_in%/*}" 2> /dev/null || true
}
