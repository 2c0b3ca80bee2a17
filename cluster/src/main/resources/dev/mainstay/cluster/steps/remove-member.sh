# Removes the etcd member of a host that failed to join, found by its name ($1) or its
# addresses (all others); then its Node.
# Needs: clients
name=$1
shift
urls=$(for address in "$@"; do
  case $address in *:*) address="[$address]" ;; esac
  printf ' "https://%s:2380"' "$address"
done)
# a list that cannot be read ends this here: it does not say that nobody is there
members=$(etcdctl_here member list -w fields)
id=$(printf '%s\n' "$members" | awk -v name="\"$name\"" -v urls="$urls " '
  /^"ID"/ {id = $3} (/^"Name"/ && $3 == name) || (/^"PeerURL"/ && index(urls, " " $3 " ")) {print id; exit}')
if [ -n "$id" ]; then
  # etcd refuses until its members have been connected for five seconds, as after a reboot.
  until output=$(etcdctl_here member remove "$(printf '%x' "$id")" 2>&1); do
    if [[ $output != *'unhealthy cluster'* ]] || [ $SECONDS -ge 15 ]; then
      echo "${output##*$'\n'}" >&2
      fail etcd-member-not-removed "etcd refused to remove the member $name"
    fi
    sleep 0.5
  done
fi
kubectl_here --request-timeout 20s delete node "$name" --ignore-not-found --wait=false
