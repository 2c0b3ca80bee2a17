#!/bin/bash
# Runs keepalived, and lets it hold the virtual IP only while this master's API server is ready.
# Usage: virtual-ip.sh [hand-over | clean-up]. hand-over asks the running service to pass the address to another master, and waits for
# that. clean-up removes what a stopped service has left. Written by Mainstay; changes are undone by the next apply.
set -u
PATH=$PATH:/usr/local/lib/mainstay/tools/bin
settings=/etc/mainstay/virtual-ip.conf run=/run/mainstay-virtual-ip
address='' own='' peers='' priority='' router_id='' revision=''
# Needs: health
exec {silence}<> <(:)
pause() { read -r -t "$1" -u "$silence" || true; }
interface_with() { ip -o address show to "$1" | awk '{sub(/@.*/, "", $2); print $2; exit}'; }
holds_address() { [ -n "$(interface_with "$address")" ]; }
in_brackets() { case $1 in *:*) echo "[$1]" ;; *) echo "$1" ;; esac; }
accept_connections() { nft delete table inet mainstay_virtual_ip 2> /dev/null || true; }

case ${1:-} in
  hand-over)
    { read -r address < $run/address; } 2> /dev/null && holds_address || exit 0
    touch $run/hand-over
    for _ in {1..100}; do
      [ -e $run/hand-over ] && kill -0 "$(< $run/pid)" 2> /dev/null || break
      pause 0.1
    done
    exit 0
    ;;
  clean-up)
    accept_connections
    { read -r address < $run/address; } 2> /dev/null || exit 0
    ip -o address show to "$address" | while read -r _ interface _ prefix _; do ip address del "$prefix" dev "${interface%@*}"; done
    exit 0
    ;;
esac

write_configuration() {
  cat > $run/keepalived.conf << CONFIGURATION
global_defs {
  vrrp_version 3
  max_auto_priority -1
}
track_file unready {
  file $run/unready
  weight 0
}
vrrp_instance api {
  interface $interface
  virtual_router_id $router_id
  priority $priority
  # A master that returns does not take the address back, because each move closes the clients' connections.
  state BACKUP
  nopreempt
  advert_int 0.3
  garp_master_delay 1
  garp_master_refresh 10
  unicast_src_ip $own
  # Without a peer, keepalived would use multicast. Packets to the address that it holds do not leave the host.
  unicast_peer {
$(printf '    %s\n' ${peers:-$address})
  }
  track_file {
    unready
  }
  # As a /32 or a deprecated /128, the address is never the source of the host's own connections.
  virtual_ipaddress {
    $address
  }
}
CONFIGURATION
}

# Puts changed settings into effect. $run/loaded has the settings that are in effect.
loaded='' keepalived='' started_with=''
load_settings() {
  local text=''
  IFS= read -r -d '' text < $settings
  [ "$text" != "$loaded" ] || return 0
  # shellcheck source=/dev/null
  . $settings
  if [ -n "$keepalived" ] && [ "$started_with" != "$address $own $revision" ]; then
    read -r address < $run/address
    hand_over
    echo "Restarting with the new settings."
    exit 0
  fi
  interface=$(interface_with "$own")
  # The host may get its address later.
  [ -n "$interface" ] || return 0
  write_configuration
  if [ -n "$keepalived" ]; then
    kill -HUP "$keepalived"
  else
    started_with="$address $own $revision"
    echo "$address" > $run/address
    /usr/local/lib/mainstay/keepalived/bin/keepalived --dont-fork --vrrp --no_bfd --log-console --no-syslog \
      --use-file $run/keepalived.conf --pid $run/keepalived.pid --vrrp_pid $run/vrrp.pid &
    keepalived=$!
  fi
  loaded=$text
  printf %s "$text" > $run/loaded
}

another_master_is_ready() {
  local peer
  for peer in $peers; do
    case $(printf 'GET / HTTP/1.0\r\n\r\n' | timeout 1 socat -t 0 -,ignoreeof "TCP:$(in_brackets "$peer"):7444,connect-timeout=0.3" 2> /dev/null) in
      HTTP/*' 200 '*) return 0 ;;
    esac
  done
  return 1
}

address_responds() { socat -u /dev/null "TCP:$(in_brackets "$address"):6443,connect-timeout=1" 2> /dev/null; }

# Tells keepalived whether this master may hold the address. $1: 0 if it may, 1 if it may not.
unready=''
set_unready() {
  [ "$1" != "$unready" ] || return 0
  unready=$1
  echo "$1" > $run/unready
}

# Releases the address. A client with an idle connection would not notice that, so the connections are reset first.
withdraw() {
  [ "$unready" != 1 ] || return 0
  ss -tK "src $(in_brackets "$address"):6443" > /dev/null 2>&1
  set_unready 1
}

# Passes the address to another master, if one is ready. The next master knows nothing of this one's connections. New connections are
# therefore held back while those that have begun finish. Their clients retry after a second, and reach the next master.
hand_over() {
  local family=ip
  holds_address && another_master_is_ready || return 0
  case $address in *:*) family=ip6 ;; esac
  echo "Handing $address over to another master."
  nft "add table inet mainstay_virtual_ip
    add chain inet mainstay_virtual_ip input { type filter hook input priority -10; }
    add rule inet mainstay_virtual_ip input $family daddr $address tcp dport 6443 tcp flags & (syn | ack) == syn drop" && pause 0.7
  withdraw
  for _ in {1..40}; do
    holds_address || break
    pause 0.05
  done
  accept_connections
}

# Decides for an API server that is shutting down or slow. Such a master is better than none.
decide_while_slow() {
  slow=0
  if ! another_master_is_ready; then
    set_unready 0
  elif [ "$unready" != 1 ]; then
    hand_over
    withdraw
  elif ! address_responds; then
    # The ready masters do not run keepalived. The next attempt follows in half a minute.
    set_unready 0
    slow=-150
  fi
}

# With cgroup v1, systemd may not notice the exit of a process that outlives this one, and would wait for its timeout.
trap 'exit 0' TERM
trap '[ -z "$keepalived" ] || { kill "$keepalived"; wait "$keepalived"; } 2> /dev/null' EXIT
echo $$ > $run/pid
set_unready 1
slow=0 down=0 round=0 own_interface=''
while [ -z "$keepalived" ] || kill -0 "$keepalived"; do
  load_settings
  if [ -e $run/hand-over ]; then
    hand_over
    rm $run/hand-over
  fi
  # A master that has lost its own address cannot send advertisements, so another master takes the virtual IP.
  ((round++ % 5)) || own_interface=$(interface_with "$own")
  case ${own_interface:+$(relay)} in
    200)
      slow=0 down=0
      set_unready 0
      ;;
    404)
      down=0
      ((++slow < 8)) || decide_while_slow
      ;;
    # A restart of the proxy is no reason to move.
    *) ((++down < 3)) || withdraw ;;
  esac
  pause 0.2
done
echo "keepalived has exited." >&2
exit 1
