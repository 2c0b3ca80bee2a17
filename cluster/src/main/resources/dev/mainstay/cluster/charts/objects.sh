# Prints "objects BASE64" with those of the objects named on standard input that exist, and "exists KIND/NAME" for each CRD and namespace.
# Needs: clients input
take_input "$1"
trap 'rm -f "$input" "$input".*' EXIT
umask 077
kubectl_here --request-timeout 60s get customresourcedefinitions,namespaces --no-headers --show-kind > "$input.names" &
if [ -s "$input" ] && ! kubectl_here --request-timeout 60s get -f "$input" --ignore-not-found --show-managed-fields -o json > "$input.json" 2> "$input.errors"; then
  # No object exists of a kind that the cluster does not know yet.
  ! grep -Ev 'no matches for kind|ensure CRDs are installed|^Warning: |memcache\.go' "$input.errors" >&2 || exit 1
fi
wait $!
[ ! -s "$input.json" ] || echo "objects $(base64 -w0 "$input.json")"
sed -nE 's|^customresourcedefinition[^/]*/([^ ]+).*|exists CustomResourceDefinition/\1|p; s|^namespace/([^ ]+).*|exists Namespace/\1|p' "$input.names"
