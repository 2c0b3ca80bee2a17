# Prints the public SSH key of this master's autopilot, and creates the key if it is missing.
# Needs: hosts/remove-autopilot step-lock
one_at_a_time
install -d -m 700 $instance
if [ ! -s $instance/id_ed25519 ]; then
  rm -f $instance/new-key{,.pub}
  ssh-keygen -q -t ed25519 -N '' -C '' -f $instance/new-key
  replace_file $instance/id_ed25519 $instance/new-key
  rm $instance/new-key.pub
fi
ssh-keygen -y -f $instance/id_ed25519 | cut -d' ' -f1,2
