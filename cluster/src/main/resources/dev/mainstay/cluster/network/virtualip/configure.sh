# Installs or updates the service for the virtual IP, and waits until it uses the new settings. Standard input: MODE PATH BASE64 a line.
# The settings come last, because a running service reloads or restarts when they change.
# Needs: files input step-lock
take_input "$1"
one_at_a_time
unit=mainstay-virtual-ip.service
while read -r mode path data; do
  base64 -d <<< "$data" > "$path.mainstay-new"
  chmod "$mode" "$path.mainstay-new"
  replace_file "$path"
  [ "${path##*/}" != $unit ] || [ "$(systemctl show -p NeedDaemonReload --value $unit)" = no ] || systemctl daemon-reload
done < "$input"
systemctl is-enabled -q $unit || systemctl enable -q $unit
systemctl start $unit
deadline=$((SECONDS + 30))
until cmp -s /etc/mainstay/virtual-ip.conf /run/mainstay-virtual-ip/loaded && [ -s /run/mainstay-virtual-ip/vrrp.pid ]; do
  [ $SECONDS -lt $deadline ] || die "keepalived did not start: $(journalctl -u $unit -n 5 --no-pager -o cat)"
  sleep 0.1
done
