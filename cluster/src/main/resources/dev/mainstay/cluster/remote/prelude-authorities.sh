# Prints what makes a host a master of this cluster: the keys of its authorities, MODE PATH BASE64 a line. All of it is secret.
emit() {
  [ -s "$2" ] || die "$2 is missing on this master, so it cannot provide the keys for another master; the cluster may use an external CA" 6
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
