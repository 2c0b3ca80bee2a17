# Prints the API server's certificate in base64, and then "NODE ADDRESS" for each address of each Node. Changes nothing.
# Needs: certificates/reported
base64 -w0 < /etc/kubernetes/pki/apiserver.crt
echo
reported_addresses | grep . || die "cannot list the addresses of the nodes" 75
