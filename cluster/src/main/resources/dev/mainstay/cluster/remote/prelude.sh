# The start of every script that Mainstay sends to a host. Shared functions are in the prelude-*.sh files.
set -eu
# programs that the host may lack; its own come first
tools=/usr/local/lib/mainstay/tools
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:$tools/bin LC_ALL=C KUBECACHEDIR=/run/mainstay/kube-cache
umask 022
# of the host's environment: kubeadm would write proxies into static pods, and nothing here is asked through one; etcdctl refuses a flag
# that it has a variable for, too, and crictl would ask another runtime
for variable in $(compgen -e); do
  case ${variable,,} in *_proxy | etcdctl_* | container_runtime_endpoint | image_service_endpoint | cri_config_file) unset "$variable" ;; esac
done
die() { echo "$1" >&2; exit "${2:-1}"; }
# Like die, with an error code: fail CODE MESSAGE [STATUS]. CODE is the id of a ScriptError, by which Mainstay chooses its advice.
fail() { echo "mainstay-error: $1" >&2; die "$2" "${3:-1}"; }
