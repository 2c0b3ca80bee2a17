# Issues short-lived credentials for a program on a master.

# Prints a new key, its client certificate for the user $1, and the cluster's CAs.
issue_credentials() (
  pki=/etc/kubernetes/pki
  work=$(mktemp -d /run/mainstay-credentials.XXXXXX)
  trap 'rm -rf "$work"' EXIT
  cd "$work"
  printf '[req]\ndistinguished_name = name\n[name]\n[client]\nextendedKeyUsage = clientAuth\n' > config
  export OPENSSL_CONF=$work/config
  openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:prime256v1 -pkeyopt ec_param_enc:named_curve -out key
  openssl req -new -key key -subj "/CN=$1" -out request
  # It also reports its success on standard error.
  openssl x509 -req -in request -CA $pki/ca.crt -CAkey $pki/ca.key -set_serial "0x$(openssl rand -hex 16)" -days 3 \
    -extfile config -extensions client -out certificate 2> messages || { cat messages >&2; exit 1; }
  cat key certificate $pki/ca.crt
)
