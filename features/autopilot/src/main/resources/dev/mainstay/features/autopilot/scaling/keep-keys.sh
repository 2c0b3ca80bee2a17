# Lets the masters' keys survive the reset of this server. Autopilot may have to resume its deletion afterwards.
# Needs: step-lock
one_at_a_time
touch /run/mainstay/keep-master-keys
