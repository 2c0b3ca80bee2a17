# Prints the identity of this spare, and the version and the artifacts that it was prepared with. Changes nothing.
[ ! -e /etc/mainstay/spare.json ] || sed 's/^/identity /' /etc/mainstay/spare.json
[ ! -e /etc/mainstay/spare-artifacts ] || cat /etc/mainstay/spare-artifacts
