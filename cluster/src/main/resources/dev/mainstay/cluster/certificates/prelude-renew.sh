# Renews the certificates of a master. The command line and the renewal timer both use it.
# Needs: certificates certificates/admin-clients certificates/kubeadm-names clients cross-signing expiry failures node node-names
# renew_master CONFIG ANSWER [NAME...]
# Renews the certificates NAME..., and waits until the components use the files on disk. CONFIG is the kubeadm configuration. ANSWER is
# "serve" if etcd and the API server must respond afterwards, or else "alone". Besides kubeadm's names, NAME may be "all", or
# "apiserver-for-more-names", which takes the names from CONFIG instead of from the old certificate.
renew_master() {
  local config=$1 answer=$2
  shift 2
  if [ $# -gt 0 ]; then
    stage_certificates
    issue_staged "$config" "$@"
    install_staged
  fi
  load_certificates "$answer"
}

# Certificates are issued and verified in this copy of /etc/kubernetes, so that no component ever loads a bad one.
staged=/run/mainstay/staged-certificates
stage_certificates() {
  rm -rf $staged
  mkdir -p -m 700 $staged
  cp -rL --preserve=mode /etc/kubernetes/pki /etc/kubernetes/*.conf $staged
}
# Runs kubeadm on the staged files. It has no option for the directory of kubeconfigs.
kubeadm_on_staged() {
  local log=/var/lib/mainstay/log/renew.log
  mkdir -p ${log%/*}
  # shellcheck disable=SC2016  # the inner shell expands them
  unshare -m sh -c 'mount --bind "$0" /etc/kubernetes && exec kubeadm "$@"' $staged "$@" > $log 2>&1 || { rm -rf $staged; kubeadm_error $log; }
}
staged_authorities() { (cd $staged/pki && sha256sum ca.* etcd/ca.* front-proxy-ca.* sa.*); }
# issue_staged CONFIG NAME...
issue_staged() {
  local config=$1 name authorities problems
  shift
  authorities=$(staged_authorities)
  for name; do
    if [ "$name" = apiserver-for-more-names ]; then
      rm $staged/pki/apiserver.{crt,key}
      kubeadm_on_staged init phase certs apiserver --config "$config"
    else
      kubeadm_on_staged certs renew "$name" --config "$config"
    fi
  done
  problems=$(
    [ "$(staged_authorities)" = "$authorities" ] || echo "the CA files have changed"
    command -v openssl > /dev/null || exit 0
    verify_staged "$@"
  )
  if [ -n "$problems" ]; then
    rm -rf $staged
    fail renewal-verification-failed "the new certificates failed verification and were not installed: ${problems//$'\n'/; }"
  fi
  attach_cross_certificates $staged/pki
  command -v openssl > /dev/null || echo "the new certificates were not verified, because the host has no openssl"
}
# Prints "NAME PROPERTY" for the subject, each usage and each DNS name of the certificates in the files $1/NAME. $2...: the names.
identities() {
  local directory=$1
  shift
  (cd "$directory" && cat "$@") > "$directory.pem"
  openssl storeutl -noout -text -certs "$directory.pem" | awk -v names="$*" '
    BEGIN {split(names, name)}
    /^[0-9]+: Certificate$/ {current = name[$1 + 1]}
    {sub(/^ +/, "")}
    /^Subject: / {print current, $0}
    is_value {count = split($0, value, ", "); for (i = 1; i <= count; i++) if (value[i] !~ /^IP Address:/) print current, value[i]}
    {is_value = /^X509v3 (Subject Alternative Name|Key Usage|Extended Key Usage|Basic Constraints):/}'
}
leaf_of() { certificate_in "$1" | sed '/^-----END CERTIFICATE-----/q'; }
# Prints what is wrong with the staged certificates $@, which are named as for renew_master. Each openssl process handles many
# certificates, because it starts slowly.
verify_staged() {
  local work=$staged.verify name names=() file ca signed old new own='' domain=''
  case " $* " in *' all '*) set -- "${kubeadm_certificates[@]}" "$@" ;; esac
  case " $* " in *' apiserver-for-more-names '*) own=$(own_name) domain=$(cluster_domain) ;; esac
  rm -rf $work
  mkdir -p $work/{old,new}
  for name in "${@%-for-more-names}"; do
    file=$(certificate_file "$name")
    # Only the first master has super-admin.conf.
    [ -e "/etc/kubernetes/$file" ] && [ ! -e "$work/old/$name" ] || continue
    names+=("$name")
    leaf_of "/etc/kubernetes/$file" > "$work/old/$name"
    leaf_of "$staged/$file" > "$work/new/$name"
    ! cmp -s "$work"/{old,new}/"$name" || echo "$name was not renewed"
  done
  for ca in pki/ca pki/etcd/ca pki/front-proxy-ca; do
    signed=()
    for name in "${names[@]}"; do [ "$(ca_of "$name")" != $ca ] || signed+=("$name"); done
    [ ${#signed[@]} != 0 ] || continue
    leaf_of "$staged/$ca.crt" > $work/ca.pem
    (cd $work/new && openssl verify -partial_chain -CAfile ../ca.pem "${signed[@]}") > $work/result 2>&1 ||
      echo "a certificate of $ca.crt is not valid: $(grep -v ': OK$' $work/result | head -n 3 | paste -sd ' ')"
  done
  old=$(identities $work/old "${names[@]}")
  new=$(identities $work/new "${names[@]}")
  [ -n "$old" ] || echo "openssl cannot read the certificates"
  # A name that is no longer in the cluster file may disappear when the API server certificate gets more names.
  grep -vxF "$new" <<< "$old" | awk -v own="$own" -v domain="$domain" '
    domain == "" || !/^apiserver DNS:/ || /DNS:(localhost$|kubernetes($|[.]default))/ || $2 == "DNS:" own || $2 == "DNS:api." domain || $2 == "DNS:*." domain {sub(/ /, " lost "); print}'
  grep -vxF "$old" <<< "$new" | sed '/ DNS:/d; s/ / gained /'
  rm -r $work
}
# Backs up the current files, and replaces those that differ from the staged ones. The last five backups are kept.
install_staged() {
  local backups=/var/lib/mainstay/backup aside file replaced=()
  aside=$backups/certificates-$(date -u +%Y%m%dT%H%M%SZ)
  mkdir -m 700 -p $backups
  rm -rf $backups/certificates-*.part "$aside"
  mkdir -m 700 "$aside.part"
  cp -a /etc/kubernetes/pki /etc/kubernetes/*.conf "$aside.part"
  mv -T "$aside.part" "$aside"
  find $backups -mindepth 1 -maxdepth 1 -name 'certificates-*' | sort | head -n -5 | xargs -r rm -rf
  while read -r file; do
    ! cmp -s "$staged/$file" "/etc/kubernetes/$file" || continue
    (umask 077 && cat "$staged/$file" > "/etc/kubernetes/$file.mainstay-new")
    chmod --reference "$staged/$file" "/etc/kubernetes/$file.mainstay-new"
    replaced+=("/etc/kubernetes/$file")
  done < <(find $staged -type f -printf '%P\n' | sort -r)
  # All files are complete before the first is replaced, so a key and its certificate differ only for an instant.
  [ ${#replaced[@]} = 0 ] || sync -d "${replaced[@]/%/.mainstay-new}"
  for file in "${replaced[@]}"; do mv -f "$file.mainstay-new" "$file"; done
  rm -rf $staged
  new_files=" ${replaced[*]} "
  [[ $new_files != *admin.conf* ]] || update_admin_clients
}

# Waits until the command $2... succeeds. $1 is the error message if it does not succeed within a minute.
until_is() {
  local what=$1 deadline=$((SECONDS + 60))
  shift
  until "$@"; do
    [ $SECONDS -lt $deadline ] || die "$what"
    sleep 0.1
  done
}
serves_disk() { [ "$(served_on "$1")" = "$(first_certificate < "$2")" ]; }
is_running() { static_containers "$1" | grep -q .; }
api_ready() { [ "$(kubectl_here --request-timeout 5s get --raw /readyz 2> /dev/null)" = ok ]; }
etcd_healthy() { etcdctl_here endpoint health --command-timeout 2s > /dev/null 2>&1; }
# Makes the components use the certificates on disk. $1: as ANSWER above. etcd and the API server reload their files. The controller
# manager and the scheduler read their kubeconfig only at startup.
load_certificates() {
  local component port restart=() deadline kubelet_restart
  for component in kube-controller-manager kube-scheduler; do
    if [[ ${new_files:-} = *" /etc/kubernetes/${component#kube-}.conf "* ]] || is_outdated $component; then restart+=("$component"); fi
  done
  # The subshell waits only for its own jobs.
  (
    for component in "${restart[@]}"; do static_containers "$component" | xargs -r crictl stop -t 5 > /dev/null & done
    wait
  )
  if command -v openssl > /dev/null; then
    for port in 2379:etcd/server.crt 2380:etcd/peer.crt 6443:apiserver.crt; do
      # After a boot, the components respond only when etcd has a quorum.
      [ "$1" = serve ] || [ -n "$(served_on ${port%:*})" ] || continue
      until_is "port ${port%:*} does not present ${port#*:}" serves_disk ${port%:*} /etc/kubernetes/pki/${port#*:}
    done
  fi
  # The kubelet waits up to five minutes before it restarts a container that has stopped recently. A restarted kubelet does not wait.
  kubelet_restart=$((SECONDS + 3))
  for component in "${restart[@]}"; do
    deadline=$((SECONDS + 60))
    until is_running "$component"; do
      if [ -n "$kubelet_restart" ] && [ $SECONDS -ge $kubelet_restart ]; then
        kubelet_restart=
        systemctl restart kubelet.service
      fi
      [ $SECONDS -lt $deadline ] || die "the kubelet did not restart $component: $(kubelet_last_lines)"
      sleep 0.1
    done
  done
  if [ "$1" = serve ]; then
    until_is "the etcd member on this master is unhealthy" etcd_healthy
    until_is "the API server on this master is not ready" api_ready
  fi
}
