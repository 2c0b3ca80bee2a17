# Prints "COUNT PROVIDER" for each provider with which Secrets are stored in etcd, and then "end". Changes nothing.
# Needs: node encryption/scan
[ -n "$(static_process etcd)" ] || die "etcd is not running on this master"
secrets=$(stored_secrets s)
awk 'NF {count[$1]++} END {for (provider in count) print count[provider], provider; print "end"}' <<< "$secrets"
