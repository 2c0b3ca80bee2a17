# What scripts share that give static pods new manifests: whether they take them, and whether they serve with them.
# Needs: health images
# What the component of manifest $1 says where it refuses the flags in it, as those of a feature gate that is gone. A manifest that
# cannot be read is no reason to say anything.
refused_flags() {
  local words
  mapfile -t words < <(kubectl patch --local -f "$1" --type merge -p '{}' \
    -o go-template='{{with index .spec.containers 0}}{{.image}}{{"\n"}}{{range .command}}{{.}}{{"\n"}}{{end}}{{end}}' 2> /dev/null)
  [ ${#words[@]} -gt 2 ] || return 0
  refusal_of "${words[@]}" --version
}
# From now on component $1, which got its manifest when file $2 was written, has what it needs: where it still ends twice it will never
# serve. Until then it ends now and then.
watched=''
watch_component() {
  watched=$1 watched_since=$2 watched_logs=''
  count_starts
  starts_before=$((starts > 0 ? starts : 1))
}
component_ends() { [ -n "$watched" ] && count_starts && [ "$starts" -ge $((starts_before + 2)) ]; }
# Each start has a log of its own, of which kubelet keeps two. Their numbers say nothing: they go on where the same manifest ran before.
count_starts() {
  watched_logs=$({ echo "$watched_logs"; find /var/log/pods/kube-system_"$watched"-* -name '*.log' -newer "$watched_since" 2> /dev/null; } | sort -u)
  starts=$(grep -c . <<< "$watched_logs") || true
}
# In a loop etcdctl would take the processor from the one that it waits for. A full etcd serves: a larger quota may be what it gets.
etcd_serves() { case $(etcd_says '/health?exclude=NOSPACE') in *'"health":"true"'*) ;; *) return 1 ;; esac; }
flag_of() { sed -n "s/^ *- ['\"]\{0,1\}--$2=\([^'\"]*\).*/\1/p" "/etc/kubernetes/manifests/$1.yaml" | tail -n 1; }
# Whether $1, kube-controller-manager or kube-scheduler, is healthy. The API serves without it, so nothing else would stop a run before
# all masters lack it.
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
