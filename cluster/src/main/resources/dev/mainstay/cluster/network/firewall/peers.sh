# Makes the firewall accept the addresses $@ in addition to those in /etc/hosts.
# Needs: files step-lock
one_at_a_time
mkdir -p /etc/mainstay
if [ $# = 0 ]; then rm -f /etc/mainstay/firewall-peers; else remember firewall-peers "$(printf '%s\n' "$@")"; fi
# A firewall that does not load must not prevent a repair. The status reports it.
[ ! -f /etc/mainstay/firewall.sh ] || bash /etc/mainstay/firewall.sh load || true
