# Releases the virtual IP, and removes keepalived from this master.
# Needs: step-lock network/virtualip/remove
one_at_a_time
remove_virtual_ip
systemctl daemon-reload
