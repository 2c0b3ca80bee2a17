# Prints "COUNT PROVIDER" for each provider with which Secrets are stored in etcd, and then "end". Changes nothing.
# Needs: node encryption/scan
[ -n "$(static_process etcd)" ] || die "etcd is not running on this master"
# $1, if given, limits the wait for a member that has started without a quorum, and therefore serves nothing.
[ $# = 0 ] || etcdctl_here get /none --consistency s --command-timeout "$1" > /dev/null
secrets=$(stored_secrets s)
awk 'NF {count[$1]++} END {for (provider in count) print count[provider], provider; print "end"}' <<< "$secrets"
