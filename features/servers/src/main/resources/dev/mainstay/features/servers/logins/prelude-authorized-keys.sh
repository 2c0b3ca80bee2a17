# Finds authorized_keys of the account that Mainstay has logged in to.
account=${SUDO_USER:-root}
home=$(getent passwd "$account" | cut -d: -f6)
[ -n "$home" ] || die "the account $account has no home directory"
keys=$home/.ssh/authorized_keys
# Prints the file in base64, or nothing if it does not exist.
encoded_keys() { [ ! -e "$keys" ] || base64 -w0 "$keys"; }
