# What scripts share that give static pods new manifests: whether they take them, and whether they serve with them.
# What the component of manifest $1 says where it refuses the flags in it, as those of a feature gate that is gone. A manifest that
# cannot be read is no reason to say anything.
refused_flags() {
  local words
  mapfile -t words < <(kubectl patch --local -f "$1" --type merge -p '{}' \
    -o go-template='{{with index .spec.containers 0}}{{.image}}{{"\n"}}{{range .command}}{{.}}{{"\n"}}{{end}}{{end}}' 2> /dev/null)
  [ ${#words[@]} -gt 2 ] || return 0
  refusal_of "${words[@]}" --version
}
# How often static pod $1 was started anew since file $2 was written, with the manifest that it got then: a pod with another one has a
# folder of its own, and kubelet numbers the logs in it from 0 on.
restarts_of() {
  {
    echo 0
    find /var/log/pods -maxdepth 1 -name "kube-system_$1-*" -newer "$2" -exec find {} -name '*.log' \; 2> /dev/null | sed 's/.*\///; s/[.]log$//'
  } | sort -n | tail -n 1
}
# From now on component $1, whose manifest is newer than file $2, has what it needs: where it still ends twice it will never serve.
# Until then it ends now and then.
watched=''
watch_component() { watched=$1 watched_since=$2 restarts_before=$(restarts_of "$1" "$2"); }
component_ends() { [ -n "$watched" ] && [ "$(restarts_of "$watched" "$watched_since")" -ge $((restarts_before + 2)) ]; }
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
