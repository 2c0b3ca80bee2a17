# Prints authorized_keys. With the argument "user-data", it also prints the keys that the server was created with. Changes nothing.
# Needs: servers/logins/authorized-keys
content=$(encoded_keys)
echo "keys $content"
data=/var/lib/cloud/instance/user-data.txt
# The first host key comes earlier in the same line, and is not printed.
[ "${1:-}" != user-data ] || [ ! -e $data ] || sed -n 's/^{.*"ssh_authorized_keys":\[/user-data [/p' $data
echo
echo "end ok"
