# Removes what `autopilot.runOn: masters` has put on a host.
# Needs: files units
instance=/var/lib/mainstay/instance
autopilot_unit=/etc/systemd/system/mainstay-autopilot.service
# Replaces the masters' keys in authorized_keys of the account $1 with the lines $2.
set_master_keys() {
  local directory file new
  directory=$(getent passwd "$1" | cut -d: -f6)/.ssh
  # The account may have been deleted.
  [ "$directory" != /.ssh ] || return 0
  [ -n "$2" ] || [ -e "$directory/authorized_keys" ] || return 0
  [ -d "$directory" ] || install -d -m 700 -o "$1" "$directory"
  [ -e "$directory/authorized_keys" ] || install -m 600 -o "$1" /dev/null "$directory/authorized_keys"
  # The file may be a link.
  file=$(readlink -f "$directory/authorized_keys")
  new=$(mktemp "$file.mainstay-XXXXXX")
  { grep -av ' mainstay-autopilot@[a-z0-9-]*$' "$file" || [ $? = 1 ]; } > "$new" && { [ -z "$2" ] || echo "$2" >> "$new"; } ||
    { rm -f "$new"; die "cannot rewrite $file"; }
  chown --reference "$file" "$new"
  chmod --reference "$file" "$new"
  replace_file "$file" "$new"
}
# Replaces them in each account that has got them. The instances may still log in to the account of an earlier apply.
set_all_master_keys() {
  local account
  [ ! -e $instance/accounts ] || while read -r account; do set_master_keys "$account" "$1"; done < $instance/accounts
}
remove_autopilot() {
  if [ -e $autopilot_unit ]; then
    stop_units mainstay-autopilot.service
    rm -f $autopilot_unit /etc/systemd/system/multi-user.target.wants/mainstay-autopilot.service
    systemctl daemon-reload
  fi
  [ -e /run/mainstay/keep-master-keys ] || set_all_master_keys ''
  rm -rf $instance
}
