# Finds certificates, keys and kubeconfigs that are missing, empty or truncated. No key is printed.
# Needs: texts
# Whether the text $2 has all parts of the file $1, and no PEM block without its footer.
is_complete() {
  local lines line value open='' found='' part parts=key
  split_lines "$2"
  for line in "${lines[@]}"; do
    case $line in
      '-----BEGIN '*) open=yes ;;
      '-----END '*CERTIFICATE*----- | '-----END '*CERTIFICATE*-----$'\r') open='' found+=' certificate ' ;;
      '-----END '*----- | '-----END '*-----$'\r') open='' found+=' key ' ;;
      *:*)
        [[ $line =~ ^[[:blank:]]*(server|certificate-authority|client-certificate|client-key)(-data)?:[[:blank:]]+([^[:space:]]+) ]] || continue
        part=${BASH_REMATCH[1]} value=${BASH_REMATCH[3]}
        if [ -n "${BASH_REMATCH[2]}" ]; then
          # This is the base64 of a text that ends with the dashes of a PEM footer.
          [[ ${#value} -gt 100 && $((${#value} % 4)) = 0 && ${value: -8} =~ LS0t(LS0K|Cg==|LQo=|LQ==|LS0=)?$ ]] || continue
        else
          [[ $part = server || $value = *.@(pem|crt|key) ]] || continue
        fi
        found+=" $part "
        ;;
    esac
  done
  case $1 in *.conf) parts='server certificate-authority client-certificate client-key' ;; *.pem) parts='certificate key' ;; *.crt) parts=certificate ;; esac
  for part in $parts; do [[ $found = *" $part "* ]] || return; done
  [ -z "$open" ]
}
# Prints "missing FILE", "empty FILE" or "truncated FILE" for each of the files $@ that is not complete.
incomplete_files() {
  local file text
  for file; do
    if [ ! -e "$file" ]; then
      echo "missing $file"
    elif [ ! -s "$file" ]; then
      echo "empty $file"
    elif ! read_text "$file" || ! is_complete "$file" "$text"; then
      echo "truncated $file"
    fi
  done
}
# Whether the file $1 has a line that starts with the regular expression $2.
has_line() {
  local text
  read_text "$1" && [[ $'\n'$text =~ $'\n'$2 ]]
}
# Prints the files that this node needs, one per line.
required_files() {
  local pki=/etc/kubernetes/pki kubelet=/var/lib/kubelet/pki
  printf '%s\n' $pki/ca.crt /etc/kubernetes/kubelet.conf
  has_line /etc/kubernetes/kubelet.conf '[[:blank:]]*client-certificate-data:' || echo $kubelet/kubelet-client-current.pem
  if ! has_line /var/lib/kubelet/config.yaml '(serverTLSBootstrap: true|tlsCertFile:)'; then
    printf '%s\n' $kubelet/kubelet.{crt,key}
  elif [ -e $kubelet/kubelet-server-current.pem ]; then
    echo $kubelet/kubelet-server-current.pem
  fi
  [ -f /etc/kubernetes/manifests/kube-apiserver.yaml ] || return 0
  printf '%s\n' $pki/{apiserver,apiserver-kubelet-client,apiserver-etcd-client,front-proxy-client,etcd/{server,peer,healthcheck-client}}.{crt,key} \
    $pki/{etcd/ca.crt,front-proxy-ca.crt,sa.key,sa.pub} /etc/kubernetes/{admin,controller-manager,scheduler}.conf
  # Only the first master has it.
  [ ! -e /etc/kubernetes/super-admin.conf ] || echo /etc/kubernetes/super-admin.conf
  # With an external CA the masters have no ca.key, and no manifest names it.
  if [ -e $pki/ca.key ] || grep -qsF "=$pki/ca.key" /etc/kubernetes/manifests/kube-controller-manager.yaml; then
    printf '%s\n' $pki/{ca,etcd/ca,front-proxy-ca}.key
  fi
}
# Prints the content of the CA or service account file $1: from the file itself, or else from a complete copy on this host. These files
# never change, so a backup of any age is valid. Fails if there is no such copy.
intact_content() {
  local copy copies=("$1" /var/lib/mainstay/backup/certificates-*/"${1#/etc/kubernetes/}")
  [ "$1" != /etc/kubernetes/pki/ca.crt ] || copies+=(/etc/mainstay/ca.crt)
  for copy in "${copies[@]}"; do
    [ -n "$(incomplete_files "$copy")" ] || { cat "$copy"; return 0; }
  done
  [ "$1" = /etc/kubernetes/pki/sa.pub ] && openssl pkey -in /etc/kubernetes/pki/sa.key -pubout 2> /dev/null
}
# Prints "damaged KIND FILE" for each required file that is not complete, and "spare FILE" if this host can restore it by itself.
report_damage() {
  local lines line file
  # Nothing is required of a host that is joining, leaving or being reset.
  has_line /etc/mainstay/stage $'provisioned\n?$' && [ -f /var/lib/kubelet/config.yaml ] || return 0
  # shellcheck disable=SC2046  # words
  split_lines "$(incomplete_files $(required_files))"
  for line in "${lines[@]}"; do
    echo "damaged $line"
    file=${line#* }
    case $file in */ca.* | */front-proxy-ca.* | */sa.*) ! intact_content "$file" > /dev/null || echo "spare $file" ;; esac
  done
}
