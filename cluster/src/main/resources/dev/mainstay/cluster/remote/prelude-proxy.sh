# Configures the local proxy.
# Needs: files
# Whether the proxy, which runs as an unprivileged user, has a readable copy of the cluster's CA certificate.
has_authority() {
  cmp -s /etc/kubernetes/pki/ca.crt /etc/mainstay/ca.crt && [ "$(stat -L -c %a /etc/mainstay/ca.crt)" = 644 ]
}
# Writes that copy.
lay_authority() {
  install -m 644 /etc/kubernetes/pki/ca.crt /etc/mainstay/ca.crt.mainstay-new
  replace_file /etc/mainstay/ca.crt
}
# Runs the HAProxy binary of the local proxy. That is the host's own HAProxy if an older Mainstay provisioned this node.
haproxy() { if [ -x $tools/bin/haproxy ]; then $tools/bin/haproxy "$@"; else command haproxy "$@"; fi; }
# Stages file $1 next to the proxy's configuration, and fails unless HAProxy accepts it.
check_proxy_config() {
  install -m 644 "$1" /etc/mainstay/haproxy.cfg.mainstay-new
  haproxy -c -q -f /etc/mainstay/haproxy.cfg.mainstay-new || die "HAProxy rejects its new configuration; the running configuration is unchanged" 65
}
# Activates the staged configuration. The proxy is not reloaded if it already has that configuration. If a reload fails, the next attempt
# repeats it.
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
