# Removes autopilot, its secrets and the masters' keys from this host.
# Needs: hosts/remove-autopilot step-lock
one_at_a_time
rm -f /run/mainstay/keep-master-keys
remove_autopilot
set_master_keys "${SUDO_USER:-root}" ''
