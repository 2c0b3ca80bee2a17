# Reads the node's certificates from its disk and its ports.
# Needs: node processes stats
# Prints this host's certificates as lines of these forms:
#   certificate FILE BASE64   the first certificate of a file, as DER
#   kubeconfig FILE BASE64    the client certificate of a kubeconfig, as PEM
#   served PORT BASE64        the certificate that a port presents; only if $1 is "served"
#   key FILE                  a private CA key that this host has
#   outdated COMPONENT        see is_outdated
certificates_here() {
  local file text port key component extent=${1:-disk}
  for file in /etc/kubernetes/pki/{,etcd/}*.crt /etc/kubernetes/*.conf /var/lib/kubelet/pki/kubelet{.crt,-*-current.pem}; do
    read_text "$file" || continue
    if [[ $text =~ -----BEGIN\ CERTIFICATE-----([^-]*)-----END\ CERTIFICATE----- ]]; then
      text=${BASH_REMATCH[1]//$'\n'/}
      echo "certificate $file ${text//$'\r'/}"
    elif [[ $'\n'$text =~ $'\n'[[:blank:]]*client-certificate-data:[[:blank:]]*([^[:space:]]*) ]]; then
      echo "kubeconfig $file ${BASH_REMATCH[1]}"
    fi
  done
  for key in ca etcd/ca front-proxy-ca; do
    [ ! -s /etc/kubernetes/pki/$key.key ] || echo "key /etc/kubernetes/pki/$key.key"
  done
  for component in kube-controller-manager kube-scheduler; do
    ! is_outdated $component || echo "outdated $component"
  done
  if [ "$extent" = disk ]; then
    :
  elif command -v openssl > /dev/null; then
    # Each line is written in one piece, so the parallel checks do not mix their output.
    for port in 6443 2379 2380 10250; do
      (body=$(served_on $port) && [ -n "$body" ] && echo "served $port $body") &
    done
    wait
  else
    echo no-openssl
  fi
}
# Prints the certificate (DER in base64) that port $1 of this host presents. Prints nothing if there is none.
served_on() {
  local host=
  # Until an adopted etcd has restarted, its peer port is open only at the host's address.
  [ "$1" != 2380 ] || host=$(sed -n '/\/0\.0\.0\.0:/d; s|^ *- --listen-peer-urls=https://\([^,]*\):2380.*|\1|p' /etc/kubernetes/manifests/etcd.yaml 2> /dev/null) || true
  timeout 3 openssl s_client -connect "${host:-127.0.0.1}:$1" -servername kubernetes < /dev/null 2> /dev/null | first_certificate
}
# Prints the first certificate (DER in base64) on standard input.
first_certificate() { awk '/^-----END CERTIFICATE-----/ {exit} inside {printf "%s", $0} /^-----BEGIN CERTIFICATE-----/ {inside = 1}'; }
# Whether component $1 started before its kubeconfig received the current certificate.
is_outdated() {
  local stat modified changed age
  [ -e "/etc/kubernetes/${1#kube-}.conf" ] && find_stat "/etc/kubernetes/${1#kube-}.conf" && find_age "$(static_process "$1")" || return 1
  # The times are whole seconds, so allow for their rounding.
  [ "$modified" -gt $((EPOCHSECONDS - age + 1)) ]
}
