# Reports the login, the masters' keys and the instance of autopilot on this host. With the argument "files", it also lists the files of
# the instance. Changes nothing.
# Needs: hosts/remove-autopilot servers/logins/authorized-keys servers/logins/connection
echo "account $account"
echo "port ${connection##* }"
[ ! -e "$keys" ] || sed -n '/ mainstay-autopilot@[a-z0-9-]*$/s/^/authorized /p' "$keys"
[ -d $instance ] || exit 0
cd $instance || exit
[ ! -e accounts ] || echo "managed yes"
[ ! -s id_ed25519 ] || echo "key $(ssh-keygen -y -f id_ed25519 | cut -d' ' -f1,2)"
! cmp -s $autopilot_unit config/unit || echo "unit current"
! systemctl -q is-enabled mainstay-autopilot.service 2> /dev/null || echo "state $(systemctl is-active mainstay-autopilot.service)"
[ ! -e config/logins.json ] || echo "logins $(base64 -w0 config/logins.json)"
[ "${1:-}" = files ] || exit 0
for part in lib config cache; do
  [ -d $part ] || continue
  find $part -type f -printf 'size %s %p\n'
  # A large file is compared only by its size. The manifest of a bundle has the digests of its files.
  find $part -type f -size -8193k \( ! -path 'cache/*' -o -name '*.json' \) -exec sha256sum -z {} + | tr '\0' '\n' | sed 's/^/digest /'
done
