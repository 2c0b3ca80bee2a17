# Prints the recovery token of each worker, one per line. The output is secret. Arguments: NAME=MACHINE-ID for each worker. Changes nothing.
# Needs: certificates/recovery-token
[ -s /etc/kubernetes/pki/sa.key ] || die "this master has no service account key"
for worker; do recovery_token "${worker%%=*}" "${worker#*=}"; done
