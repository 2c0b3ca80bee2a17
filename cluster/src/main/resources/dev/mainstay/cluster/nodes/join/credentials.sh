# Prints what a joining node needs, MODE PATH BASE64 a line; $1 is master or worker. All of it is secret.
# Needs: authorities cluster-info encryption/keys
if [ -s /etc/kubernetes/pki/cross-ca.pem ]; then
  # The CA has been rotated, and a restored backup may have brought the old one back.
  publish_cluster_info
  [ "$1" != master ] || emit 644 /etc/kubernetes/pki/cross-ca.pem
fi
[ "$1" != master ] || emit_authorities
if [ "$1" = master ] && providers_in $encryption_file > /dev/null; then emit 600 $encryption_file; fi
printf 'ca - %s\n' "$(base64 -w0 < /etc/kubernetes/pki/ca.crt)"
token=$(kubeadm --kubeconfig /etc/kubernetes/admin.conf token create --ttl 30m --description 'mainstay join')
printf 'token - %s\n' "$(base64 -w0 <<< "$token")"
