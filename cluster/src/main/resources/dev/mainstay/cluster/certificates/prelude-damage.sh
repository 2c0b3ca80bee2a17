# Finds certificates, keys and kubeconfigs that are missing, empty or truncated. No key is printed.
# Prints "missing FILE", "empty FILE" or "truncated FILE" for each of the files $@ that is not complete.
incomplete_files() {
  local file present=()
  for file; do
    if [ ! -e "$file" ]; then echo "missing $file"; elif [ ! -s "$file" ]; then echo "empty $file"; else present+=("$file"); fi
  done
  [ ${#present[@]} = 0 ] || awk '
    # base64 of a text that ends with the dashes of a PEM footer
    function embeds_pem(value) {return length(value) > 100 && length(value) % 4 == 0 && value ~ /LS0t(LS0K|Cg==|LQo=|LQ==|LS0=)?$/}
    /^-----BEGIN / {open[FILENAME] = 1}
    /^-----END .*-----\r?$/ {open[FILENAME] = 0; has[FILENAME, $0 ~ /CERTIFICATE/ ? "certificate" : "key"]}
    $1 == "server:" {has[FILENAME, "server"]}
    $1 ~ /^(certificate-authority|client-certificate|client-key)-data:$/ && embeds_pem($2) {has[FILENAME, substr($1, 1, length($1) - 6)]}
    $1 ~ /^(certificate-authority|client-certificate|client-key):$/ && $2 ~ /[.](pem|crt|key)$/ {has[FILENAME, substr($1, 1, length($1) - 1)]}
    END {
      for (i = 1; i < ARGC; i++) {
        file = ARGV[i]
        count = split(file ~ /[.]conf$/ ? "server certificate-authority client-certificate client-key" : file ~ /[.]pem$/ ? "certificate key" : file ~ /[.]crt$/ ? "certificate" : "key", parts)
        whole = !open[file]
        for (part = 1; part <= count; part++) if (!((file, parts[part]) in has)) whole = 0
        if (!whole) print "truncated " file
      }
    }' "${present[@]}"
}
# Prints the files that this node needs, one per line.
required_files() {
  local pki=/etc/kubernetes/pki kubelet=/var/lib/kubelet/pki
  printf '%s\n' $pki/ca.crt /etc/kubernetes/kubelet.conf
  grep -qs client-certificate-data: /etc/kubernetes/kubelet.conf || echo $kubelet/kubelet-client-current.pem
  if ! grep -qE '^(serverTLSBootstrap: true|tlsCertFile:)' /var/lib/kubelet/config.yaml; then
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
  local files kind file
  # Nothing is required of a host that is joining, leaving or being reset.
  [ "$(cat /etc/mainstay/stage 2> /dev/null)" = provisioned ] && [ -f /var/lib/kubelet/config.yaml ] || return 0
  mapfile -t files < <(required_files)
  incomplete_files "${files[@]}" | while read -r kind file; do
    echo "damaged $kind $file"
    case $file in */ca.* | */front-proxy-ca.* | */sa.*) ! intact_content "$file" > /dev/null || echo "spare $file" ;; esac
  done
}
