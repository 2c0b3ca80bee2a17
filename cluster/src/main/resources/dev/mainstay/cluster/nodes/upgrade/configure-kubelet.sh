# Gives this node's kubelet other settings; pods go on. Standard input: MODE NAME BASE64 a line: kubeadm.yaml, its configuration, and
# settings.yaml, what the cluster file says, by which the next plan knows what kubelet was given.
# Needs: files input step-lock nodes/upgrade/kubelet
take_input "$1"
one_at_a_time
log=/run/mainstay/kubelet-settings.log
folder=$(mktemp -d /run/mainstay/kubelet.XXXXXX)
trap 'rm -rf "$input" "$folder"' EXIT
while read -r _ file data; do printf '%s' "$data" | base64 -d > "$folder/$file"; done < "$input"
make_kubelet_config "$folder"
# Whether kubelet runs and says that it is well.
is_well() {
  local port line
  systemctl is-active -q kubelet.service || return 1
  port=$(sed -n 's/^healthzPort: //p' $config)
  { exec 7<> "/dev/tcp/127.0.0.1/${port:-10248}"; } 2> /dev/null || return 1
  printf 'GET /healthz HTTP/1.0\r\n\r\n' >&7
  read -r -t 3 line <&7 || true
  exec 7>&-
  case $line in *" 200 "*) ;; *) return 1 ;; esac
}
if [ -e $old ] || ! cmp -s "$folder/config.yaml" $config; then
  if [ ! -e $old ]; then
    cp -p $config $old.mainstay-new
    replace_file $old
  fi
  lay_kubelet_config "$folder/config.yaml"
  systemctl restart kubelet.service
  deadline=$((SECONDS + 60)) before=$(kubelet_restarts)
  until is_well; do
    # systemd starts it again and again where it ends by itself
    if [ $SECONDS -ge $deadline ] || [ $(($(kubelet_restarts) - before)) -ge 2 ]; then
      why=$(kubelet_said)
      lay_kubelet_config $old
      systemctl restart kubelet.service
      rm $old
      fail kubelet-settings-rejected "the kubelet does not start with the new settings, so the old ones were restored: $why"
    fi
    sleep 0.2
  done
fi
remember_kubelet_settings "$folder"
