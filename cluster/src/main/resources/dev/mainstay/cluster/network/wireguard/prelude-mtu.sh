# Makes room in the packets of pods for the headers of WireGuard.
# Needs: network/pods/mtu network/wireguard/state
# Sets $plain_mtu and $encrypted_mtu for pods, and $wireguard_mtu for the tunnel. Fails if flannel has not started.
find_mtus() {
  local link file vxlan_overhead wireguard_overhead network_mtu
  # shellcheck source=/dev/null
  . /etc/mainstay/wireguard.env || return
  for file in /sys/class/net/flannel{.1,-v6.1}/lower_*/mtu; do [ ! -f "$file" ] || read -r link < "$file"; done
  [ -n "${link:-}" ] || return
  plain_mtu=$((${network_mtu:-link} - vxlan_overhead))
  encrypted_mtu=$((plain_mtu - wireguard_overhead))
  # Below this MTU, the kernel deletes the IPv6 addresses of an interface. The encrypted packets are fragmented instead.
  [ ! -e /sys/class/net/flannel-v6.1 ] || [ $encrypted_mtu -ge 1280 ] || encrypted_mtu=1280
  wireguard_mtu=$((encrypted_mtu + vxlan_overhead))
}
# Whether an interface of the pod network has an MTU above $1, or the next pod would. flannel writes its own MTU whenever it starts.
pods_exceed() {
  local name mtu
  for name in flannel.1 flannel-v6.1 /sys/class/net/cni0/brif/*; do
    { read -r mtu < "/sys/class/net/${name##*/}/mtu"; } 2> /dev/null && [ "$mtu" -gt "$1" ] && return
  done
  [ -f /run/flannel/subnet.env ] && [[ $(< /run/flannel/subnet.env) =~ FLANNEL_MTU=([0-9]+) ]] && [ "${BASH_REMATCH[1]}" -gt "$1" ]
}
# shellcheck disable=SC2154  # mode
lower_mtus() {
  find_mtus || return 0
  [ ! -e /sys/class/net/$wireguard ] || [ "$(< /sys/class/net/$wireguard/mtu)" = $wireguard_mtu ] || ip link set $wireguard mtu $wireguard_mtu
  [ "$mode" = standby ] || ! pods_exceed $encrypted_mtu || set_pod_mtu $encrypted_mtu
}
# A flannel that the user has installed may have a lower MTU of its own, which stays.
restore_mtus() {
  find_mtus 2> /dev/null && pods_exceed $((encrypted_mtu - 1)) && ! pods_exceed $encrypted_mtu || return 0
  set_pod_mtu $plain_mtu
}
