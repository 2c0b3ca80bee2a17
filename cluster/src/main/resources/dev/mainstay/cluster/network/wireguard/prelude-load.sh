# Makes the tunnel's service load a change.
# Needs: network/wireguard/state
# Waits for a service that has just started. A tunnel that carries no traffic yet must not fail a step.
load_wireguard() {
  local mode deadline=$((SECONDS + 10)) output
  read_wireguard_mode
  until output=$(bash /etc/mainstay/wireguard.sh load 2>&1); do
    [ $SECONDS -ge $deadline ] || { sleep 0.1; continue; }
    [ "$mode" != standby ] || return 0
    journalctl -u mainstay-wireguard.service -n 3 --no-pager -o cat >&2 || true
    die "the WireGuard tunnel does not start${output:+: $output}"
  done
}
