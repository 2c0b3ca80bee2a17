# The start of every script that Mainstay sends to a host. Shared functions are in the prelude-*.sh files.
set -eu
# The host tools provide binaries that may be missing on the host. The host's own binaries take precedence.
tools=/usr/local/lib/mainstay/tools
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:$tools/bin LC_ALL=C KUBECACHEDIR=/run/mainstay/kube-cache
umask 022
# Unset variables from the host's environment. kubeadm would write proxy variables into static pods, and no request here needs a proxy.
# etcdctl rejects a flag if the matching variable is also set. crictl would connect to another container runtime.
for variable in $(compgen -e); do
  case ${variable,,} in *_proxy | etcdctl_* | container_runtime_endpoint | image_service_endpoint | cri_config_file) unset "$variable" ;; esac
done
die() { echo "$1" >&2; exit "${2:-1}"; }
# Like die, with an error code: fail CODE MESSAGE [STATUS]. CODE is the ID of a ScriptError, which determines the advice that Mainstay
# shows.
fail() { echo "mainstay-error: $1" >&2; die "$2" "${3:-1}"; }
