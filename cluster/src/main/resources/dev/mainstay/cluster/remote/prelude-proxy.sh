# Configures the local proxy.
# Needs: files
# Whether the cluster's authority lies where the proxy, which runs as nobody in particular, may read it.
has_authority() {
  cmp -s /etc/kubernetes/pki/ca.crt /etc/mainstay/ca.crt && [ "$(stat -L -c %a /etc/mainstay/ca.crt)" = 644 ]
}
# Lays it there.
lay_authority() {
  install -m 644 /etc/kubernetes/pki/ca.crt /etc/mainstay/ca.crt.mainstay-new
  replace_file /etc/mainstay/ca.crt
}
# The HAProxy that runs as the local proxy, or did when this host was made a node by an older Mainstay.
haproxy() { if [ -x $tools/bin/haproxy ]; then $tools/bin/haproxy "$@"; else command haproxy "$@"; fi; }
# Lays file $1 beside the proxy's configuration, once HAProxy accepts it.
check_proxy_config() {
  install -m 644 "$1" /etc/mainstay/haproxy.cfg.mainstay-new
  haproxy -c -q -f /etc/mainstay/haproxy.cfg.mainstay-new || die "HAProxy rejects its new configuration; the running configuration is unchanged" 65
}
# Makes what was checked the proxy's configuration; a proxy that has it already goes on undisturbed. One that could not be
# loaded is loaded by the next try.
take_proxy_config() {
  local unloaded=/var/lib/mainstay/proxy-unloaded
  if cmp -s /etc/mainstay/haproxy.cfg /etc/mainstay/haproxy.cfg.mainstay-new && [ ! -e $unloaded ]; then
    rm /etc/mainstay/haproxy.cfg.mainstay-new
  else
    touch $unloaded
    replace_file /etc/mainstay/haproxy.cfg
    systemctl reload mainstay-proxy.service
    rm $unloaded
  fi
}
