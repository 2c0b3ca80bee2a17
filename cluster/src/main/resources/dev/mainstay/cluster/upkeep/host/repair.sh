# Restores Mainstay's block in /etc/hosts and starts the local proxy if something else has removed or stopped them. After three repairs of
# the same thing in ten minutes, it reports a conflict instead of fighting the other program. Repairs resume when the thing is intact again.
# The loop starts no process while everything is intact.
state=/run/mainstay/repair
mkdir -p $state
exec {silence}<> <(:)
pause() { read -r -t "$1" -u $silence || true; }

# Whether this host is a node, and neither a step of a command nor a drill is changing it.
may_repair() {
  local stage=''
  { read -r stage < /etc/mainstay/stage; } 2> /dev/null || true
  [ "$stage" = provisioned ] && [ ! -e /run/mainstay/drill/fault ] && flock -n 8
}
# Records a repair of $1, which is "hosts" or "proxy". Fails if there is a conflict.
count_repair() {
  [ ! -e $state/$1.conflict ] || return 1
  touch $state/$1
  if [ "$(awk -v since=$((EPOCHSECONDS - 600)) '$1 > since' $state/$1 | wc -l)" -ge 3 ]; then
    touch $state/$1.conflict
    echo "<4>Stopped repairing $2 after three repairs in ten minutes. Find the program that interferes, then run mainstay apply."
    return 1
  fi
  echo $EPOCHSECONDS >> $state/$1
}
is_intact() { [ ! -e $state/$1.conflict ] || rm $state/$1.conflict; }

# Sets $hosts to the content of /etc/hosts.
read_hosts() {
  hosts=''
  { IFS= read -r -d '' hosts < /etc/hosts; } 2> /dev/null || true
}
repair_hosts() {
  local proxy_has_read=''
  if bash /etc/mainstay/heal-hosts.sh --check; then
    is_intact hosts
  elif count_repair hosts /etc/hosts; then
    # The proxy resolves names only when it loads its configuration.
    [ ! /run/mainstay-proxy/haproxy.pid -nt /etc/hosts ] || proxy_has_read=yes
    bash /etc/mainstay/heal-hosts.sh || true
    [ -z "$proxy_has_read" ] || systemctl reload mainstay-proxy.service || true
    # The next round inspects the result.
    return 0
  fi
  checked=$hosts
}
repair_proxy() {
  case $(systemctl is-active mainstay-proxy.service) in inactive | failed) ;; *) return 0 ;; esac
  count_repair proxy "the local proxy" || return 0
  echo "The local proxy was not running. Starting it."
  systemctl start mainstay-proxy.service || true
}

exec 8>> /run/mainstay/step.lock
checked=$'\1'
while pause 1; do
  read_hosts
  # The directory exists while the proxy runs.
  [ ! -d /run/mainstay-proxy ] || is_intact proxy
  if [ "$hosts" = "$checked" ] && { [ -d /run/mainstay-proxy ] || [ -e $state/proxy.conflict ]; }; then continue; fi
  # Let the other program finish.
  pause 1
  may_repair || continue
  read_hosts
  [ "$hosts" = "$checked" ] || repair_hosts
  repair_proxy
  flock -u 8
done
