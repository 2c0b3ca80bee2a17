# Finds the processes of all static pods at once, because each search reads all of /proc.
# Sets $static_processes to the process of each running component of the control plane, by the rule of static_process.
find_static_processes() {
  local pid name cgroup
  declare -gA static_processes=()
  [ -f /etc/kubernetes/manifests/kube-apiserver.yaml ] || [ -d /var/lib/etcd/member ] || return 0
  while read -r pid name; do
    name=${name/%controller/controller-manager} cgroup=''
    { read -r -d '' cgroup < "/proc/$pid/cgroup"; } 2> /dev/null || true
    [[ ! $cgroup =~ pod[0-9a-f]{32}([^0-9a-f]|$) ]] || : "${static_processes[$name]:=$pid}"
  done < <(pgrep -lx 'etcd|kube-apiserver|kube-controller|kube-scheduler')
}
# For a script that changes nothing: makes static_process use a single search.
use_static_processes() {
  find_static_processes
  # shellcheck disable=SC2317  # called by other functions
  static_process() { echo "${static_processes[$1]:-}"; }
}
