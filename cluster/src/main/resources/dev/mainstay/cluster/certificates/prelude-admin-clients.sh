# Passes a new admin.conf on to its other users on a master, whose credentials would otherwise expire unnoticed.
# Updates root's kubeconfig if it has the credentials of an earlier admin.conf. Its server, contexts and other users stay as they are.
update_root_kubeconfig() {
  local own=/root/.kube/config admin=/etc/kubernetes/admin.conf file earlier=() updated target
  [ -f $own ] && [ ! $own -ef $admin ] || return 0
  for file in /var/lib/mainstay/backup/{certificates-*,damaged-*,before-adoption*/etc/kubernetes}/admin.conf; do
    [ ! -f "$file" ] || earlier+=("$file")
  done
  updated=$(awk -v own=$own -v admin=$admin '
    {is_data = NF == 2 && $1 ~ /^(certificate-authority|client-certificate|client-key)-data:$/}
    FILENAME == admin {if (is_data) current[$1] = $2; next}
    FILENAME != own {if (is_data) old[$2]; next}
    is_data && ($2 in old) && ($1 in current) {if ($1 ~ /^client/) is_copy = 1; sub(/data: .*/, "data: " current[$1])}
    {print}
    END {exit !is_copy}' $admin "${earlier[@]}" $own) || return 0
  target=$(readlink -f $own)
  cp -p "$target" "$target.mainstay-new"
  printf '%s\n' "$updated" > "$target.mainstay-new"
  sync -d "$target.mainstay-new"
  mv -f "$target.mainstay-new" "$target"
}
# Restarts the containers of the owner's static pods that mount admin.conf, such as kube-vip. They keep seeing the file that was replaced.
restart_admin_clients() {
  local path='/etc/kubernetes(/|/(super-)?admin[.]conf)?' containers container details
  grep -qsE "$path([\"', }]|\$)" /etc/kubernetes/manifests/* || return 0
  containers=$(crictl ps -q)
  for container in $containers; do
    details=$(crictl inspect "$container") || continue
    # The UID of a static pod has no dashes. kubeadm's own pods do not need admin.conf.
    if grep -qE "\"hostPath\": \"$path\"" <<< "$details" && grep -qE '"io.kubernetes.pod.uid": "[0-9a-f]{32}"' <<< "$details" &&
      ! grep -qE '"io.kubernetes.container.name": "(etcd|kube-(apiserver|controller-manager|scheduler))"' <<< "$details"; then
      crictl stop -t 10 "$container" > /dev/null
    fi
  done
}
update_admin_clients() {
  update_root_kubeconfig
  restart_admin_clients
}
