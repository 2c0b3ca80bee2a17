# Makes sshd use the lasting host key.
# Needs: files step-lock
one_at_a_time
key=/etc/ssh/mainstay_host_ed25519_key config=/etc/ssh/sshd_config
# After a change of the instance ID, cloud-init writes the first key again under the default name.
! grep -qs '^Include /etc/ssh/sshd_config.d/' $config /usr$config || config=/etc/ssh/sshd_config.d/00-mainstay-host-key.conf
if ! grep -qsx "HostKey $key" $config; then
  { echo "HostKey $key"; [ ! -e $config ] || cat $config; } > $config.mainstay-new
  replace_file $config
fi
for suffix in '' .pub; do
  cp -p "$key$suffix" "/etc/ssh/ssh_host_ed25519_key$suffix.mainstay-new"
  replace_file "/etc/ssh/ssh_host_ed25519_key$suffix"
done
for unit in ssh sshd; do
  if systemctl is-active -q $unit.service; then
    systemctl restart $unit.service
    break
  fi
done
