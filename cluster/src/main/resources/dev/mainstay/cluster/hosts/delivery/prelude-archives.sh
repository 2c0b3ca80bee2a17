# Removes archives that were delivered to this host.
# Deletes the archives $@ from Mainstay's directory, and from the list of installed artifacts.
remove_archives() {
  local name installed=/var/lib/mainstay/installed
  for name; do
    [ ! -e $installed ] || sed -i "\\| ${tools%/*}/$name/|d" $installed
    rm -rf "${tools%/*}/${name:?}"{,-*}
  done
}
remove_node_controller() { remove_archives controller java; }
