# Prints this host's list of peers. Changes nothing.
cat /etc/mainstay/wireguard-peers
