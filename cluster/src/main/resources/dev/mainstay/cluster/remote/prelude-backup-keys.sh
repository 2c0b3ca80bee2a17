# Prints the keys that belong to an etcd snapshot. All of the output is secret. This prelude is also part of the backup script on masters.
# Needs: authorities node
# The keys that Secrets are encrypted with. The file does not exist if encryption is off.
encryption_config=/etc/kubernetes/pki/encryption/config.yaml
# Copies that file to $1. The copy is empty if the file does not exist.
copy_encryption_config() { (umask 077 && if [ -e $encryption_config ]; then cat $encryption_config; fi > "$1"); }
# Whether the copy $1 is still current.
is_encryption_config() { if [ -e $encryption_config ]; then cmp -s "$1" $encryption_config; else [ ! -s "$1" ]; fi; }
# Whether this master has the private key of every CA. It does not if the cluster uses an external CA.
has_ca_keys() { (emit_authorities) > /dev/null 2>&1; }
# Prints the line "cluster ID", and the encryption configuration in file $1 as "MODE PATH BASE64" unless that file is empty or missing.
emit_encryption_keys() {
  echo "cluster $(identity clusterId)"
  [ ! -s "$1" ] || echo "600 $encryption_config $(base64 -w0 < "$1")"
}
# Prints what else a rebuild without masters needs: the domain, the CA keys, the manifests with the cluster's settings, and the API server's files.
emit_rebuild_keys() {
  local component file
  [ ! -e /etc/kubernetes/admin.conf ] || sed -n 's|^ *server: https://api\.\(.*\):7443$|domain \1|p' /etc/kubernetes/admin.conf
  emit_authorities
  for component in kube-apiserver kube-controller-manager etcd; do emit 600 /etc/kubernetes/manifests/$component.yaml; done
  [ ! -s /etc/kubernetes/pki/cross-ca.pem ] || emit 644 /etc/kubernetes/pki/cross-ca.pem
  for file in /etc/mainstay/apiserver/*; do [ ! -s "$file" ] || emit 600 "$file"; done
}
