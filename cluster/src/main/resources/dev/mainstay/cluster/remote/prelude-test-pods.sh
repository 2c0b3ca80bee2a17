# Functions for test pods. They run only the sandbox image, so host tools do the work in their namespaces.
# Prints the sandbox image, which every node has and never deletes.
sandbox_image() {
  containerd --config /etc/mainstay/containerd.toml config dump 2> /dev/null |
    sed -nE "s/^ *sandbox(_image)? = ['\"](.+)['\"]$/\2/p" | grep -m 1 . ||
    die "containerd's configuration specifies no sandbox image"
}
# Prints the process ID of the container "pause" of pod $2 in namespace $1.
process_of_pod() {
  local container
  container=$(timeout 20 crictl ps -q --state running --name '^pause$' \
    --label "io.kubernetes.pod.namespace=$1" --label "io.kubernetes.pod.name=$2")
  [ -n "$container" ] || die "the pod $1/$2 is not running on this host"
  timeout 20 crictl inspect -o go-template --template '{{.info.pid}}' "$container"
}
# Prints the configuration of an unprivileged HAProxy on port 8080. $1: its response. The other arguments are its addresses.
test_server_config() {
  cat << EOF
global
  maxconn 100
  nbthread 1
  uid 65535
  gid 65535
frontend web
  mode http
  timeout client 5s
$(printf '  bind %s:8080\n' "${@:2}")
  http-request return $1
EOF
}
