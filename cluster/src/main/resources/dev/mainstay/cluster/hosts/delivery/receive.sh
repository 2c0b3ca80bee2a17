# Takes artifacts from standard input: first a line STATE SHA256 SIZE KIND NAME DESTINATION for each, then an empty
# line, then those whose STATE is "send", one after the other, as take_artifact has them. Each is checked before it is used; what was
# received whole stays if the rest never comes. $1: binaries-wait where the node's upgrade installs them. $2: share where other hosts
# want them, too: what came over a slow line is kept for share.sh.
# Needs: leftovers ownership hosts/delivery/artifacts step-lock
one_at_a_time
mkdir -p "$store"
rm -f "$store"/*.part
: > "$store/index.new"
complete=
while read -r -t 120 state sha256 size kind name destination; do
  [ -n "$state" ] || { complete=yes; break; }
  printf '%s %s %s %s %s %s\n' "$state" "$sha256" "$size" "$kind" "$name" "$destination" >> "$store/index.new"
done
[ -n "$complete" ] || fail transfer-incomplete "the list of artifacts did not arrive completely; nothing was changed" 75
mv -f "$store/index.new" "$store/index"
# what an earlier run sent and this one has no use for
for file in "$store"/*; do
  case ${file##*/} in index) ;; *) grep -q " ${file##*/} " "$store/index" || rm -f "$file" ;; esac
done
# Fails if the node controller cannot start on this host. The later one of its two archives is checked together with the earlier one.
check_controller() {
  local home=${destination%/*} other output
  other=$(grep -E " $home/(java|controller)\$" "$store/index" | grep -v " $destination\$" | cut -d' ' -f2)
  [ -e "$home/java" ] && [ -e "$home/controller" ] && [ ! -f "$store/$other" ] || return 0
  output=$(env -i "$home/java/bin/java" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData -cp "$home/controller/lib/*" \
    dev.mainstay.controller.Main --version 2>&1 < /dev/null) ||
    fail node-controller-does-not-start "the node controller does not start: $output"
}
# Makes the service that runs from $destination use the new directory, because the old one is about to be deleted.
use_archive() {
  local controller=mainstay-node-failover.service
  case ${destination##*/} in
    tools)
      # The proxy's old process keeps serving its sessions.
      systemctl is-active -q mainstay-proxy.service || return 0
      systemctl reload mainstay-proxy.service || echo "the local proxy could not be reloaded, so it keeps running its old binary"
      ;;
    java | controller)
      check_controller
      # The service of an earlier release is a shell script, which needs neither archive.
      grep -qs dev.mainstay.controller /etc/mainstay/node-failover.sh /etc/systemd/system/$controller || return 0
      # This does not wait, because the new controller may need files that a later step writes.
      systemctl try-restart --no-block $controller
      ;;
  esac
}
install_archives() {
  local state sha256 size kind name destination
  while read -r state sha256 size kind name destination; do
    [ "$kind" = archive ] && [ -f "$store/$sha256" ] || continue
    install_archive "$sha256" "$destination" use_archive
  done < "$store/index"
}
slow=
while read -r state sha256 size kind name destination <&3; do
  [ "$state" != send ] || take_artifact "$sha256" "$name" "$size"
  if [ "$2" = share ]; then
    mkdir -p $shared
    if [ -e "$store/$sha256.gz.part" ]; then
      slow=yes
      mv "$store/$sha256.gz.part" "$shared/$sha256.gz"
    else
      # where it cannot be, it is sent to the others
      ln "$store/$sha256" "$shared/$sha256" 2> /dev/null || true
    fi
    # should this run break off, the next one needs the host tools to pass on what is here
    [ -z "$slow" ] || [ "$kind" != archive ] || install_archives
  fi
  rm -f "$store"/*.part
done 3< "$store/index"
# over a fast line the others get them as this host did
if [ -n "$slow" ]; then echo "kept for others"; elif ! is_sharing; then rm -rf $shared; fi

# Installs the binaries whose destination starts with $1.
install_binaries() {
  while read -r state sha256 size kind name destination; do
    [ "$kind" = binary ] && [[ $destination == "$1"* ]] && [ -f "$store/$sha256" ] || continue
    install_binary "$sha256" "$destination"
  done < "$store/index"
}

forget_package_policy
install_archives
# Helm is not part of an upgrade, and no service runs it.
install_binaries "${tools%/*}/"
if [ "${1:-}" != binaries-wait ]; then
  install_binaries /
  # During an adoption, or if its configuration is lost, containerd restarts later, together with its new configuration.
  [ -e $unmanaged ] || [ ! -e /etc/mainstay/containerd.toml ] || restart_replaced
fi
