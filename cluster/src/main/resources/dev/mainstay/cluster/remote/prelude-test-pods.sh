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
