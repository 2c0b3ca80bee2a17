# Makes sshd listen on port $1. cloud-init runs this at the first boot of a new server.
# Needs: files
port=$1 config=/etc/ssh/sshd_config
if command -v semanage > /dev/null; then
  semanage port -a -t ssh_port_t -p tcp "$port" || semanage port -m -t ssh_port_t -p tcp "$port" || true
fi
if ! grep -qsix "Port $port" $config $config.d/*.conf; then
  ! grep -qs '^Include /etc/ssh/sshd_config.d/' $config /usr$config || config=/etc/ssh/sshd_config.d/00-mainstay-port.conf
  { echo "Port $port"; [ ! -e $config ] || cat $config; } > $config.mainstay-new
  replace_file $config
fi
for unit in ssh sshd; do
  # On Ubuntu, systemd listens in place of sshd.
  if systemctl is-active -q $unit.socket; then
    mkdir -p /etc/systemd/system/$unit.socket.d
    printf '[Socket]\nListenStream=\nListenStream=%s\nBindIPv6Only=both\n' "$port" > /etc/systemd/system/$unit.socket.d/zz-mainstay-port.conf
    systemctl daemon-reload
    systemctl stop $unit.service
    systemctl restart $unit.socket
    break
  elif systemctl is-enabled -q $unit.service 2> /dev/null; then
    systemctl restart $unit.service
    break
  fi
done
