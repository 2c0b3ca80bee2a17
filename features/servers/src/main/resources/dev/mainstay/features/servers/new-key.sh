# Waits for cloud-init, and prints the lasting host key of a new server.
# Needs: step-lock
one_at_a_time
# The exit status 2 stands for warnings.
cloud-init status --wait > /dev/null || [ $? = 2 ] || die "cloud-init has failed: $(cloud-init status --long 2>&1)"
key=/etc/ssh/mainstay_host_ed25519_key
if [ ! -s $key ]; then
  rm -f $key.new
  ssh-keygen -q -t ed25519 -N '' -C '' -f $key.new
  mv $key.new.pub $key.pub
  sync -d $key.new $key.pub
  mv $key.new $key
  sync -d /etc/ssh
fi
cut -d ' ' -f 1,2 $key.pub
