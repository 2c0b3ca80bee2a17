# Lets the node controller fence the node $1, whose last renewal was $2, and prints the result.
grep -q dev.mainstay.controller /etc/mainstay/node-failover.sh || die "this master has no node controller"
bash /etc/mainstay/node-failover.sh fence "$1" "$2"
