# After a CA rotation, the API server also presents the new CA signed by the old one. Pods that loaded the old CA at startup then still
# accept its certificate. That does not make anything trust the old CA.
# Needs: files
cross_ca=cross-ca.pem
# Makes the API server certificate in directory $1 end with the cross-signed certificates in that directory, if there are any.
attach_cross_certificates() {
  [ -s "$1/$cross_ca" ] || return 0
  { sed '/^-----END CERTIFICATE-----/q' "$1/apiserver.crt"; cat "$1/$cross_ca"; } > "$1/apiserver.crt.mainstay-new"
  if cmp -s "$1/apiserver.crt" "$1/apiserver.crt.mainstay-new"; then rm "$1/apiserver.crt.mainstay-new"; else replace_file "$1/apiserver.crt"; fi
}
