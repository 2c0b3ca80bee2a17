# Unbinds a master from its address once kubeadm is done with it. $1: its full name. $2: the cluster's endpoint, a URL.
# May be run at any time.
# Needs: api/readiness clients control-plane failures kubeconfig step-lock
one_at_a_time
name=$1
changed=
tries=0
until members=$(etcdctl_here member list -w fields 2>/dev/null); do
  tries=$((tries + 1))
  [ $tries -lt 120 ] || die "etcd on this master does not return its member list"
  sleep 0.5
done
id=$(printf '%s\n' "$members" | awk -v name="\"$name\"" '/^"ID"/ {id = $3} /^"Name"/ && $3 == name {print id; exit}')
[ -n "$id" ] || die "etcd has no member called $name"
url=$(printf '%s\n' "$members" | awk -v id="$id" '/^"ID"/ {mine = ($3 "") == (id "")} mine && /^"PeerURL"/ {print $3; exit}' | tr -d '"')
if [ "$url" != "https://$name:2380" ]; then
  update=(member update "$(printf '%x' "$id")" "--peer-urls=https://$name:2380")
  # etcd drops a membership change while that of another master is pending.
  etcdctl_here "${update[@]}" > /dev/null 2>&1 || etcdctl_here "${update[@]}" > /dev/null
  changed="$changed peer-url"
fi
for kubeconfig in admin super-admin; do
  file=/etc/kubernetes/$kubeconfig.conf
  # only the first master has both
  if [ -f $file ] && [ "$(sed -n 's/^ *server: //p' $file | head -n 1)" != "$2" ]; then
    # The former endpoint may be switched off, so an unchanged copy follows.
    if [ ! -L /root/.kube/config ] && cmp -s $file /root/.kube/config; then point_kubeconfig /root/.kube/config "$2"; fi
    point_kubeconfig $file "$2"
    changed="$changed $kubeconfig"
  fi
done
use_own_apiserver
tries=0
until is_api_ready /etc/kubernetes/admin.conf https://127.0.0.1:6443; do
  tries=$((tries + 1))
  [ $tries -lt 240 ] || die "$(failed_component; echo "the API server on this master did not become ready: $(kubectl_here --request-timeout 5s get --raw '/readyz?verbose' 2>&1 | grep -v '^\[+\]' | head -n 5)")"
  sleep 0.25
done
echo "$changed"
