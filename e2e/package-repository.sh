#!/bin/bash
# Gives a disposable Debian host a pending package update. Run it on that host as root.
#   offer N reboot|no-reboot [PACKAGE...]  installs version N, and limits apt to a local repository with version N+1
#   version                                prints the installed version
#   remove                                 removes the package, and gives apt its own sources again
set -euo pipefail
umask 022
repository=/var/lib/test-repository
settings=/etc/apt/apt.conf.d/99test-repository
default=update-test

# Builds version $2 of the package $1. With "reboot" as $3, its installation requests a reboot.
build() {
  local tree=$repository/$1_$2
  mkdir -p "$tree"/{DEBIAN,etc}
  printf '%s\n' "Package: $1" "Version: $2" 'Architecture: all' 'Maintainer: Test <test@example.com>' 'Description: test package' > "$tree/DEBIAN/control"
  echo "$2" > "$tree/etc/$1.conf"
  echo "/etc/$1.conf" > "$tree/DEBIAN/conffiles"
  if [ "$3" = reboot ]; then
    printf '#!/bin/sh\ntouch /run/reboot-required\n' > "$tree/DEBIAN/postinst"
    chmod 755 "$tree/DEBIAN/postinst"
  fi
  dpkg-deb -Znone --build "$tree" > /dev/null
}

case $1 in
  offer)
    [ $# -gt 3 ] || set -- "$@" $default
    rm -rf $repository
    mkdir -p $repository/empty
    cd $repository
    for package in "${@:4}"; do
      build "$package" "$2" no-reboot
      build "$package" $(($2 + 1)) "$3"
      next=${package}_$(($2 + 1))
      cat "$next/DEBIAN/control"
      printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$next.deb" "$(stat -c %s "$next.deb")" "$(sha256sum < "$next.deb" | cut -d' ' -f1)"
    done > Packages
    dpkg -i ./*_"$2".deb > /dev/null
    echo "deb [trusted=yes] file:$repository ./" > sources.list
    echo "Dir::Etc { SourceList \"$repository/sources.list\"; SourceParts \"$repository/empty\"; };" > $settings
    ;;
  version) dpkg-query -W -f '${Version}\n' $default ;;
  remove)
    dpkg --purge $default > /dev/null
    rm -rf $repository $settings
    ;;
  *) exit 2 ;;
esac
