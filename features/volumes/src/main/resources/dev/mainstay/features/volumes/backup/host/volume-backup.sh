# Backs up the volumes of this node that are due. mainstay-volume-backup.timer runs it. It also does the steps of the agent that need
# secrets or the container runtime.
# Needs: metrics node volumes/backup/links volumes/backup/pause
settings='@SETTINGS@' scheduled='@SCHEDULED@'
state=/var/lib/mainstay/restic

read_secrets() {
  # shellcheck disable=SC1091  # it exists only on nodes
  . /etc/mainstay/volume-backup.env
}

# Runs the class $1 of the agent.
run_java() {
  read_secrets
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  mkdir -p $state
  PASSWORD_BASE64=$(printf %s "${RESTIC_PASSWORD:?}" | base64 -w 0) without_links nice /usr/local/lib/mainstay/java/bin/java \
    -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx256m -XX:-UsePerfData -cp '/usr/local/lib/mainstay/controller/lib/*' \
    "dev.mainstay.controller.volumes.$1" "${@:2}"
}

# Without a schedule, the agent only has to delete the local copies that a killed one has left.
run_timer() {
  [ -e /etc/kubernetes/kubelet.conf ] || return 0
  if [ "$scheduled" = true ] || [ -n "$(ls $state/copies 2> /dev/null)" ]; then run_java BackupAgent "$settings"; fi
}

# Runs restic for the claim $1. It would repeat a failing request for 15 minutes.
run_restic() {
  local limit=()
  case $2 in
    restore) run_java restic.Repositories $state "$@" ;;
    snapshots) limit=(timeout 45) ;;
  esac
  read_secrets
  exec "${limit[@]}" /usr/local/lib/mainstay/restic/bin/restic --repo "s3:${BUCKET_URL:?}/$1" -o s3.bucket-lookup=path -o s3.retries=1 \
    --retry-lock 1m --cache-dir $state "${@:2}"
}

# Prints the file or the data that the kubelet's kubeconfig has for the key $1.
kubelet_pem() {
  local file
  file=$(awk -v key="$1:" '$1 == key {print $2}' /etc/kubernetes/kubelet.conf)
  if [ -n "$file" ]; then cat "$file"; else awk -v key="$1-data:" '$1 == key {print $2}' /etc/kubernetes/kubelet.conf | base64 -d; fi
}

print_credentials() {
  kubelet_pem client-key | OPENSSL_CONF=/dev/null openssl pkey
  kubelet_pem client-certificate | OPENSSL_CONF=/dev/null openssl x509
  cat /etc/kubernetes/pki/ca.crt
}

case ${1:-} in
  '') run_timer ;;
  now) run_java BackupAgent "$settings" "${@:2}" ;;
  restic) run_restic "${@:2}" ;;
  credentials) print_credentials ;;
  exec) exec crictl exec "${@:2}" ;;
  pause) hold_pause "${@:2}" ;;
  metrics) publish_metrics mainstay-volume-backup "$(sed "s/{/{cluster=\"$(identity cluster)\",node=\"$(identity node)\",/")" ;;
  *) die "unknown step: $1" 2 ;;
esac
