# Functions for the scripts that change static pod manifests. They check that a component accepts its new manifest and is healthy with it.
# Needs: health images
# Prints the error of the component in manifest $1 if it rejects its flags, for example because a feature gate was removed. Prints nothing
# if the manifest cannot be read.
refused_flags() {
  local words
  mapfile -t words < <(kubectl patch --local -f "$1" --type merge -p '{}' \
    -o go-template='{{with index .spec.containers 0}}{{.image}}{{"\n"}}{{range .command}}{{.}}{{"\n"}}{{end}}{{end}}' 2> /dev/null)
  [ ${#words[@]} -gt 2 ] || return 0
  refusal_of "${words[@]}" --version
}
# watch_component starts counting the restarts of component $1, whose manifest was replaced when file $2 was written. Call it once the
# component's dependencies are available, because occasional exits are normal until then. If the component exits twice more after that, it
# will never become healthy, and component_ends succeeds.
watched=''
watch_component() {
  watched=$1 watched_since=$2 watched_logs=''
  count_starts
  starts_before=$((starts > 0 ? starts : 1))
}
component_ends() { [ -n "$watched" ] && count_starts && [ "$starts" -ge $((starts_before + 2)) ]; }
# Counts starts by their log files. Each start has its own log, and the kubelet keeps two of them. The numbers in the file names cannot be
# used, because they continue from an earlier run of the same manifest.
count_starts() {
  watched_logs=$({ echo "$watched_logs"; find /var/log/pods/kube-system_"$watched"-* -name '*.log' -newer "$watched_since" 2> /dev/null; } | sort -u)
  starts=$(grep -c . <<< "$watched_logs") || true
}
# Whether etcd is healthy. Polling with etcdctl would take CPU time away from the etcd that it waits for. A full database counts as healthy,
# because the change may be the one that raises its quota.
etcd_serves() { case $(etcd_says '/health?exclude=NOSPACE') in *'"health":"true"'*) ;; *) return 1 ;; esac; }
flag_of() { sed -n "s/^ *- ['\"]\{0,1\}--$2=\([^'\"]*\).*/\1/p" "/etc/kubernetes/manifests/$1.yaml" | tail -n 1; }
# Whether $1, kube-controller-manager or kube-scheduler, is healthy. The API works without them, so no other check would stop a run before
# it has broken the component on every master.
controller_serves() {
  local host port
  host=$(flag_of "$1" bind-address) port=$(flag_of "$1" secure-port)
  case $host in '' | 0.0.0.0 | ::) host=127.0.0.1 ;; *:*) host="[$host]" ;; esac
  [ -n "$port" ] || if [ "$1" = kube-scheduler ]; then port=10259; else port=10257; fi
  case $(printf 'GET /healthz HTTP/1.0\r\n\r\n' | timeout 10 socat -t 0 -,ignoreeof "OPENSSL:$host:$port,verify=0" 2> /dev/null) in
    HTTP/*' 200 '*) ;;
    *) return 1 ;;
  esac
}
