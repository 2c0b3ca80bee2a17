# Restarts the components $2... of this master, so that they use the current keys. $1: "serve" to wait for the API server, or "alone" if
# etcd has no quorum until more masters have restarted.
# Needs: certificates/damage control-plane failures health nodes/hooks step-lock
one_at_a_time
# A running component may hold the last copy of a file.
mapfile -t files < <(required_files)
lost=$(
  incomplete_files "${files[@]}"
  grep -hoE '=/etc/kubernetes/pki/[^ ",]+' /etc/kubernetes/manifests/{etcd,kube-*}.yaml | while IFS='=' read -r _ file; do
    [ -e "$file" ] || echo "missing $file"
  done
)
[ -z "$lost" ] || die "the control plane was not restarted, because it could not start again. Restore these files first:
$lost" 6
before_api_server_stops
trap 'systemctl start kubelet.service' EXIT
systemctl stop kubelet.service
[[ " $* " != *' kube-controller-manager '* ]] || end_component kube-controller-manager
static_containers kube-apiserver | xargs -r crictl stop -t "$(drain_seconds)" > /dev/null
[[ " $* " != *' etcd '* ]] || static_containers etcd | xargs -r crictl stop -t 5 > /dev/null
rm -f /var/lib/mainstay/stale-keys
systemctl start kubelet.service
# Without a quorum no API server is ready, but the next master must still wait until this one's etcd runs again.
is_back() { if [ "$1" = serve ]; then api_serves; else [ -n "$(static_containers etcd)" ]; fi; }
deadline=$((SECONDS + 180))
until is_back "$1"; do
  [ $SECONDS -lt $deadline ] || die "$(failed_component ''; echo "the API server on this master did not become ready")"
  sleep 0.5
done
