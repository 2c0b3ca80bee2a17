# Reads the node's certificates from its disk and its ports.
# Needs: node
# Prints this host's certificates as lines of these forms:
#   certificate FILE BASE64   a certificate file, as DER
#   kubeconfig FILE BASE64    the client certificate of a kubeconfig, as PEM
#   served PORT BASE64        the certificate that a port presents; only if $1 is "served"
#   key FILE                  a private CA key that this host has
#   outdated COMPONENT        see is_outdated
#   end
certificates_here() {
  local port key component extent=${1:-disk}
  shopt -s nullglob
  set -- /etc/kubernetes/pki/*.crt /etc/kubernetes/pki/etcd/*.crt /etc/kubernetes/*.conf \
    /var/lib/kubelet/pki/kubelet.cr[t] /var/lib/kubelet/pki/kubelet-*-current.pem
  shopt -u nullglob
  [ $# = 0 ] || awk '
    FNR == 1 {inside = seen = 0}
    /^-----BEGIN CERTIFICATE-----/ && !seen {inside = seen = 1; body = ""; next}
    /^-----END CERTIFICATE-----/ && inside {inside = 0; print "certificate " FILENAME " " body; next}
    inside {body = body $0}
    $1 == "client-certificate-data:" {print "kubeconfig " FILENAME " " $2}' "$@"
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
  echo end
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
  local process clock started fields
  [ -e "/etc/kubernetes/${1#kube-}.conf" ] || return 1
  clock=$(stat -c %Y "/etc/kubernetes/${1#kube-}.conf" 2> /dev/null) || return 1
  process=$(static_process "$1")
  [ -n "$process" ] || return 1
  { read -ra fields < "/proc/$process/stat"; } 2> /dev/null && [[ $(< /proc/stat) =~ btime\ ([0-9]+) ]] || return 1
  # Linux reports the start in hundredths of a second since the boot.
  started=$((BASH_REMATCH[1] + fields[21] / 100))
  # Both times are whole seconds, so allow for one second of rounding.
  [ "$clock" -gt $((started + 1)) ]
}
