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
# Runs Helm on the release. Helm writes to a file, so that it finishes even if the connection is lost.
helm_here() {
  env -i PATH="$PATH" HOME="$work" KUBECACHEDIR="$KUBECACHEDIR" /usr/local/lib/mainstay/helm --kubeconfig /etc/kubernetes/admin.conf \
    --kube-apiserver https://127.0.0.1:6443 --namespace "$namespace" "$@" "--wait=$wait" --timeout "$timeout" < /dev/null > /dev/null 2> "$work/errors" ||
    die "$(cat "$work/errors")"
}
# Marks the deployed revision as finished, with the patch in the input.
mark_finished() {
  local secret
  secret=$(kubectl_here --request-timeout 30s -n "$namespace" get secrets -l "owner=helm,name=$release,status=deployed" -o name | tail -n 1)
  kubectl_here --request-timeout 30s -n "$namespace" patch "$secret" --type merge --patch-file "$work/finished" > /dev/null
}
