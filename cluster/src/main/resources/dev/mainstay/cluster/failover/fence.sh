# Lets the node controller fence the node $1, whose last renewal was $2, and prints the result. $3: whether its volumes
# need that. An older controller ignores the variable, but not an argument.
grep -q dev.mainstay.controller /etc/mainstay/node-failover.sh || die "this master has no node controller"
HAS_VOLUMES=$3 bash /etc/mainstay/node-failover.sh fence "$1" "$2"
