# Whether snapshot $1 contains this cluster's CA certificate, which Kubernetes publishes in ConfigMaps. The CA may have been rotated since
# the adoption. The last full line of a certificate is part of its signature.
contains_own_ca() {
  local file line
  for file in {,/var/lib/mainstay/backup/before-adoption}/etc/kubernetes/pki/ca.crt; do
    [ -f $file ] && line=$(awk 'length >= 64 {line = $0} END {print line}' $file) && [ -n "$line" ] && grep -qaF -e "$line" "$1" && return 0
  done
  return 1
}
