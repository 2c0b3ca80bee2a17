# Reads the validity periods of the node's certificates. Times are in seconds since the epoch.
# Prints the certificates of file $1 as PEM. For a kubeconfig, that is its embedded client certificate.
certificate_in() {
  case $1 in
    *.conf) sed -n '/^ *client-certificate-data: /{s///p;q}' "$1" | base64 -d ;;
    *) sed -n '/^-----BEGIN CERTIFICATE-----/,/^-----END CERTIFICATE-----/p' "$1" ;;
  esac
}
# Prints "FILE START END" for each readable certificate. The result is cached until a file changes, because openssl starts slowly.
validity_periods() {
  local file files=() version dates periods='' cache=/run/mainstay/validity-periods
  for file in /etc/kubernetes/pki/{,etcd/}*.crt /etc/kubernetes/*.conf /var/lib/kubelet/pki/kubelet-*-current.pem; do
    [ ! -f "$file" ] || files+=("$file")
  done
  # A kubelet that has a certificate from the cluster no longer uses its self-signed one.
  file=/var/lib/kubelet/pki/kubelet.crt
  [ ! -f $file ] || [ -e /var/lib/kubelet/pki/kubelet-server-current.pem ] || files+=("$file")
  [ ${#files[@]} != 0 ] || return 0
  version=$(cksum "${files[@]}" | cksum)
  if [ "$(head -n 1 $cache 2> /dev/null)" = "$version" ]; then
    tail -n +2 $cache
    return 0
  fi
  for file in "${files[@]}"; do
    dates=$(certificate_in "$file" 2> /dev/null | openssl x509 -noout -dates 2> /dev/null) || continue
    dates=$(cut -d= -f2 <<< "$dates" | date -f - +%s)
    periods+="$file ${dates//$'\n'/ }"$'\n'
  done
  printf %s "$periods"
  mkdir -p /run/mainstay
  printf '%s\n%s' "$version" "$periods" > "$cache.$$" && mv -f "$cache.$$" $cache
}
# Prints how many seconds before its expiry a certificate that is valid from $1 to $2 is due: 30 days, or one part in $3 of its validity
# if that is less. Certificates are backdated by five minutes, which do not count. The class DueDate has the same rule.
renewal_window() {
  local life=$(($2 - $1))
  [ $life -le 300 ] || life=$((life - 300))
  echo $((life / $3 < 2592000 ? life / $3 : 2592000))
}
