# Prints the CA and service account files $@ for another node, "MODE PATH BASE64" a line. The output is secret. Changes nothing.
# For the argument "control-plane", it prints those of a master's other shared files that this cluster has, with "?" before the mode.
# Needs: certificates/damage
for file; do
  if [ "$file" = control-plane ]; then
    for optional in /etc/kubernetes/pki/{cross-ca.pem,encryption/config.yaml}; do
      [ ! -s $optional ] || echo "?600 $optional $(base64 -w0 < $optional)"
    done
    continue
  fi
  case $file in *.crt) mode=644 ;; *) mode=600 ;; esac
  content=$(intact_content "$file") || die "this host has no complete copy of $file"
  echo "$mode $file $(base64 -w0 <<< "$content")"
done
