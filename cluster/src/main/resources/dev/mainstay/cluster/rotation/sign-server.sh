# Prints a new key and serving certificate for a kubelet, as PEM in base64. The output is secret. Standard input: the kubelet's current
# serving certificate as PEM in base64, whose names are kept. $2: the full name of the node. Changes nothing.
# Needs: input rotation/state
take_input "$1"
work=$(mktemp -d /run/mainstay/sign.XXXXXX)
trap 'rm -rf "$input" "$work"' EXIT
cd "$work"
base64 -d < "$input" | openssl x509 -out old.crt
# A node must not get a certificate for names that the cluster never approved.
openssl verify -no_check_time -purpose sslserver -CAfile $pki/ca.crt old.crt > /dev/null 2>&1 &&
  [ "$(openssl x509 -in old.crt -noout -subject -nameopt RFC2253)" = "subject=CN=system:node:$2,O=system:nodes" ] ||
  die "the kubelet's serving certificate on $2 was not issued by the cluster for that node; delete /var/lib/kubelet/pki/kubelet-server-current.pem on that node"
cat > extensions << CONFIG
basicConstraints = critical, CA:FALSE
keyUsage = critical, digitalSignature
extendedKeyUsage = serverAuth
authorityKeyIdentifier = keyid
subjectAltName = $(openssl x509 -in old.crt -noout -ext subjectAltName | sed '1d; s/IP Address:/IP:/g')
CONFIG
openssl ecparam -name prime256v1 -genkey -noout -out new.key
# A self-signed copy keeps the subject, which may be too long for "openssl req".
output=$(openssl x509 -in old.crt -signkey new.key -clrext -out request.crt 2>&1) || die "$output"
output=$(openssl x509 -in request.crt -CA $pki/ca.crt -CAkey $pki/ca.key -set_serial "0x$(openssl rand -hex 16)" -days 365 \
  -clrext -extfile extensions -out new.crt 2>&1) || die "$output"
# Clients such as metrics-server loaded the old CA at startup.
{ cat new.crt; cat $pki/cross-ca.pem 2> /dev/null || true; cat new.key; } | base64 -w0
