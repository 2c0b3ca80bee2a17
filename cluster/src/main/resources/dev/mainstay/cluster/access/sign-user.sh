# Has the cluster sign a person's client certificate; prints "authority BASE64" and "certificate BASE64" (PEM).
# Standard input: the manifest of a CertificateSigningRequest; $2: its name. The request is taken away again, also where
# that fails; the cluster itself would keep it for an hour.
# Needs: clients input
take_input "$1"
request=$2
trap 'rm -f "$input"; kubectl_here --request-timeout 10s delete certificatesigningrequest "$request" --ignore-not-found --wait=false > /dev/null || true' EXIT
kubectl_here --request-timeout 15s create -f "$input" > /dev/null
kubectl_here --request-timeout 15s certificate approve "$request" > /dev/null
# the controller-manager signs, on whichever master leads
deadline=$((SECONDS + 30))
while :; do
  answer=$(kubectl_here --request-timeout 15s get certificatesigningrequest "$request" -o go-template='{{range .status.conditions}}{{if or (eq .type "Failed") (eq .type "Denied")}}refused {{.type}}: {{.message}}{{end}}{{end}}{{with .status.certificate}}certificate {{.}}{{end}}')
  case $answer in
    refused*) die "the cluster refused to sign the certificate: ${answer#refused }" ;;
    certificate*) break ;;
  esac
  [ $SECONDS -lt $deadline ] || die "the request was not signed within 30 s; this usually means that kube-controller-manager has no leader or does not have the CA key"
  sleep 0.1
done
# A CA rotation lists the certificates that must be issued again.
(umask 077 && echo "${answer#certificate }" >> /var/lib/mainstay/user-certificates) || true
printf 'authority %s\n%s\n' "$(base64 -w0 < /etc/kubernetes/pki/ca.crt)" "$answer"
