# Replaces authorized_keys. $1 is the content that the plan was made for, and $2 is the new one. Both are in base64.
# Needs: servers/logins/authorized-keys files step-lock
one_at_a_time
content=$(encoded_keys)
[ "$content" != "$2" ] || exit 0
[ "$content" = "$1" ] || die "$keys has changed since the plan was made, so it was left as it is"
[ -d "$home/.ssh" ] || install -d -m 700 -o "$account" "$home/.ssh"
# The file may be a link.
keys=$(readlink -f "$keys")
new=$(mktemp "$keys.mainstay-XXXXXX")
trap 'rm -f "$new"' EXIT
base64 -d <<< "$2" > "$new"
if [ -e "$keys" ]; then
  chown --reference "$keys" "$new"
  chmod --reference "$keys" "$new"
else
  chown "$account:" "$new"
fi
replace_file "$keys" "$new"
