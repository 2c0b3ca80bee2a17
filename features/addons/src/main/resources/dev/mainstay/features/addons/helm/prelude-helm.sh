# Prepares a script that runs Helm. Its first arguments are the SHA-256 of its input, the namespace and the name of the release, the timeout,
# and what to wait for, in the words of Helm's --wait.
# Needs: clients input
namespace=$2 release=$3 timeout=$4 wait=$5
# Unpacks the input, which has one line "NAME BASE64" for each file, into the private directory $work.
unpack_input() {
  local name
  take_input "$1"
  work=$(mktemp -d /run/mainstay/chart.XXXXXX)
  trap 'rm -rf "$input" "$work"' EXIT
  while read -r name; do sed -n "s/^$name //p" "$input" | base64 -d > "$work/$name"; done < <(cut -d' ' -f1 "$input")
}
# Helm writes to a file, so that it finishes even if the connection is lost. It gets a new discovery cache, as CRDs may have changed.
run_helm() {
  env -i PATH="$PATH" HOME="$work" /usr/local/lib/mainstay/helm --kubeconfig /etc/kubernetes/admin.conf \
    --kube-apiserver https://127.0.0.1:6443 --namespace "$namespace" "$@" < /dev/null > /dev/null 2> "$work/errors"
}
helm_here() { run_helm "$@" "--wait=$wait" --timeout "$timeout" || die "$(cat "$work/errors")"; }
