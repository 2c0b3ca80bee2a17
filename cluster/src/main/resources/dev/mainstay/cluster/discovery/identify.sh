# Prints which machine this is, as one "KEY VALUE" per line. Changes nothing.
# Needs: observe/network
for file in /etc/mainstay/node.json /etc/mainstay/spare.json; do
  [ -e $file ] || continue
  json=$(< $file)
  echo "node-json ${json//$'\n'/ }"
  break
done
if [ -e /etc/machine-id ]; then
  machine=$(< /etc/machine-id)
  echo "machine-id $machine"
fi
[ ! -e /etc/hosts ] || sed -n 's/^# BEGIN mainstay /hosts &/p' /etc/hosts
addresses=$(all_addresses)
[ -n "$addresses" ] || die "cannot list the addresses of the host"
for address in $addresses; do echo "address $address"; done
