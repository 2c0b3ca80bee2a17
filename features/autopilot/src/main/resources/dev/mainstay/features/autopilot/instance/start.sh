# Starts this master's autopilot. An argument +DIRECTORY puts a received directory in place, and -DIRECTORY deletes one.
# Needs: hosts/remove-autopilot step-lock
one_at_a_time
umask 077
cd $instance || exit
stop_units mainstay-autopilot.service
for change; do
  part=${change:1}
  [ "${change:0:1}" = - ] || [ -d "staged/$part" ] || die "the directory $part was not received"
  rm -rf "./$part"
  [ "${change:0:1}" = - ] || { mkdir -p "$(dirname "$part")" && mv -T "staged/$part" "$part"; }
done
rm -rf staged
# One of these files may be the program of a provider.
chmod -R u+x config
# Mainstay keeps its state beside the cluster file, and adds to the lock file.
ln -sfn config/cluster.yaml cluster.yaml
[ ! -e config/cluster.yaml.lock ] || cp config/cluster.yaml.lock .
install -m 644 config/unit $autopilot_unit
sync -f .
systemctl daemon-reload
systemctl -q enable mainstay-autopilot.service
# The test reads the cluster file and logs in to the masters. 11 means that the cluster has a problem.
status=0
output=$(bash config/mainstay autopilot status 2>&1) || status=$?
systemctl start mainstay-autopilot.service
[ $status = 0 ] || [ $status = 11 ] || die "$output"
