# Gives the tunnel the mode $1, or removes it with "absent".
# Needs: files network/wireguard/load network/wireguard/remove step-lock
one_at_a_time
case $1 in
  absent) remove_wireguard; exit ;;
  require) rm -f /etc/mainstay/wireguard-mode; sync /etc/mainstay ;;
  *) remember wireguard-mode "$1" ;;
esac
[ ! -f /etc/mainstay/wireguard.sh ] || if [ "${2:-}" = down ]; then
  # A tunnel that does not start may be the reason for this change.
  bash /etc/mainstay/wireguard.sh load || true
else
  load_wireguard
fi
