# Removes archives that were delivered to this host.
# Deletes the archives $@ from Mainstay's directory, and from the list of installed artifacts.
remove_archives() {
  local name installed=/var/lib/mainstay/installed
  for name; do
    [ ! -e $installed ] || sed -i "\\| ${tools%/*}/$name/|d" $installed
    rm -rf "${tools%/*}/${name:?}"{,-*}
  done
}
# Deletes the Java runtime and its program, unless a service other than $1 needs them.
remove_unused_runtime() {
  local service
  for service in node-failover volume-backup acme; do
    [ $service = "$1" ] || [ ! -e /etc/mainstay/$service.sh ] || return 0
  done
  [ -e /etc/systemd/system/mainstay-autopilot.service ] || remove_archives controller java
}
