# Disables cloud-init, which would take a boot without its seed for a new instance and reconfigure the network.
# Needs: step-lock
one_at_a_time
touch /etc/cloud/cloud-init.disabled
# What cloud-init has written cannot be written again.
sync -f /etc
