# Prints the CA and service account files that a host needs to become a master of this cluster, one "MODE PATH BASE64" line for each. The
# whole output is secret.
emit() {
  [ -s "$2" ] || die "this master is missing $2, so it cannot provide the keys for another master; the cluster may use an external CA" 6
  printf '%s %s %s\n' "$1" "$2" "$(base64 -w0 < "$2")"
}
emit_authorities() {
  local name
  for name in ca front-proxy-ca etcd/ca; do
    emit 644 /etc/kubernetes/pki/$name.crt
    emit 600 /etc/kubernetes/pki/$name.key
  done
  emit 600 /etc/kubernetes/pki/sa.key
  emit 644 /etc/kubernetes/pki/sa.pub
}
