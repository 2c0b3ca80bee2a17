# Writes the received directories $@ to the disk. It fails if this host has restarted during the session.
systemctl is-active -q mainstay-volume-move.service || die "the session of the move has ended"
sync -f "$@"
