# Backs up the volumes of this node that are due. mainstay-volume-backup.timer runs it. It also does the steps of the agent that need
# secrets or the container runtime.
settings='@SETTINGS@' scheduled='@SCHEDULED@'

# The arguments are claims to back up now.
run_agent() {
  mkdir -p /run/mainstay
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  exec flock -o /run/mainstay/volume-backup.lock nice /usr/local/lib/mainstay/java/bin/java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
    -Xmx256m -XX:-UsePerfData -cp '/usr/local/lib/mainstay/controller/lib/*' dev.mainstay.controller.volumes.BackupAgent "$settings" "$@"
}

# Runs restic for the claim $1.
run_restic() {
  local limit=()
  # restic retries a request for 15 minutes. Every use of a repository starts with one of these.
  case $2 in unlock | snapshots) limit=(timeout 45) ;; esac
  # shellcheck disable=SC1091  # it exists only on nodes
  . /etc/mainstay/volume-backup.env
  exec "${limit[@]}" /usr/local/lib/mainstay/restic/bin/restic --repo "s3:${BUCKET_URL:?}/$1" -o s3.bucket-lookup=path --retry-lock 1m \
    --cache-dir /var/lib/mainstay/restic --cleanup-cache "${@:2}"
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

# A timer resumes each container even if the agent is killed, or this script is deleted.
pause_containers() {
  local id
  for id; do
    systemctl stop "mainstay-resume-$id.timer" 2> /dev/null || true
    systemd-run --quiet --collect --unit "mainstay-resume-$id" --on-active 90s --timer-property AccuracySec=1s \
      "$(command -v ctr)" -n k8s.io tasks resume "$id"
  done
  for id; do ctr -n k8s.io tasks pause "$id"; done
}

resume_containers() {
  local id
  for id; do
    if ctr -n k8s.io tasks resume "$id"; then systemctl stop "mainstay-resume-$id.timer" || true; fi
  done
}

case ${1:-} in
  '') [ "$scheduled" != true ] || [ ! -e /etc/kubernetes/kubelet.conf ] || run_agent ;;
  now) run_agent "${@:2}" ;;
  restic) run_restic "${@:2}" ;;
  credentials) print_credentials ;;
  exec) exec crictl exec "${@:2}" ;;
  pause) pause_containers "${@:2}" ;;
  resume) resume_containers "${@:2}" ;;
  *) die "unknown step: $1" 2 ;;
esac
