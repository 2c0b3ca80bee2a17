#!/bin/bash
# Makes dnf the package manager of a disposable Debian host, with updates for an application, an excluded package and the kernel.
set -euo pipefail
repository=/var/lib/test-repository
mkdir -p $repository /etc/{rpm,yum.repos.d,dnf/vars}
cd $repository
mv /var/lib/dpkg/status{,.hidden}
echo '%_dbpath /var/lib/rpm' > /etc/rpm/macros.database
echo 1 > /etc/dnf/vars/releasever

# NAME VERSION FILE [HEADER]
build() {
  printf '%s\n' "Name: $1" "Version: $2" 'Release: 1' 'Summary: test' 'License: MIT' 'BuildArch: noarch' "${4:-}" %description \
    %install "install -Dm 644 /dev/null %{buildroot}$3" %files "$3" > spec
  rpmbuild --quiet -bb --define "_topdir $repository" spec
}
for package in app containerd.io; do
  for version in 1 2; do build $package $version /usr/share/$package; done
done
# Amazon Linux has the version in the name of its kernel packages.
build kernel6.12 1 "/boot/vmlinuz-$(uname -r)" 'Provides: installonlypkg(kernel)'
build kernel6.12 2 /boot/vmlinuz-next 'Provides: installonlypkg(kernel)'
createrepo_c -q RPMS
printf '[test]\nname=test\nbaseurl=file://%s/RPMS\ngpgcheck=0\n' $repository > /etc/yum.repos.d/test.repo
dnf -qy install RPMS/noarch/*-1-1.noarch.rpm
