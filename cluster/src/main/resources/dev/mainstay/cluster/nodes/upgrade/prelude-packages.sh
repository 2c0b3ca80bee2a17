# Operating system updates. Each package manager has three functions: NAME_refresh, NAME_pending, which prints the packages to update,
# and NAME_install.
# The scripts of these packages would restart the node's components or the running Mainstay, or overwrite the CNI plugins.
excluded=(kubelet kubeadm kubectl 'kubernetes*' 'cri-tools*' 'containerd*' runc moby-containerd moby-runc mainstay)
package_log=/var/lib/mainstay/log/os-update.log
package_output=/run/mainstay/os-update.out
apt_preferences=/run/mainstay/apt-preferences

# Sets $manager and its environment.
select_package_manager() {
  local setting
  if command -v zypper > /dev/null; then manager=zypper
  elif command -v dnf > /dev/null && [ ! -s /var/lib/dpkg/status ]; then manager=dnf
  elif command -v apt-get > /dev/null; then manager=apt
  else fail os-update-failed "the host has none of apt, dnf and zypper"
  fi
  mkdir -p "${package_log%/*}"
  [ -e $package_log ] || install -m 600 /dev/null $package_log
  # Repositories may need the proxy variables that prelude.sh has unset, or that sudo has dropped.
  while read -r setting; do export "${setting?}"; done < <(
    { sed -E "s/^ *(export +)?//; s/=[\"'](.*)[\"'] *\$/=\\1/" /etc/environment || true; echo; tr '\0' '\n' < /proc/$$/environ; } 2> /dev/null |
      grep -iE '^[a-z]+_proxy='
  )
  export DEBIAN_FRONTEND=noninteractive APT_LISTCHANGES_FRONTEND=none APT_LISTBUGS_FRONTEND=none UCF_FORCE_CONFFOLD=1
  export NEEDRESTART_SUSPEND=1 NEEDRESTART_MODE=l ZYPP_LOCK_TIMEOUT=600
  # The end of the SSH session must not kill a transaction.
  detached=(systemd-run --quiet --scope setsid -w)
  "${detached[@]}" true 2> /dev/null || detached=(setsid -w)
}

# Runs a command with its output in $package_output, and repeats it for ten minutes while another process holds a lock.
# $1: a regular expression for the accepted exit statuses.
run_package_command() {
  local deadline=$((SECONDS + 600)) status
  while :; do
    status=0
    install -m 600 /dev/null $package_output
    "${detached[@]}" "${@:2}" < /dev/null > $package_output 2>&1 8>&- || status=$?
    [ $status != 0 ] && [ $SECONDS -lt $deadline ] || break
    grep -qE 'Could not get lock|locked by another process|Failed to obtain .*lock' $package_output || break
    sleep 1
  done
  { echo "$(date -u +%FT%TZ) ${*:2}"; cat $package_output; } >> $package_log
  [[ $status =~ ^($1)$ ]] || fail os-update-failed "$2 exited with status $status:"$'\n'"$(tail -n 8 $package_output | cut -c1-300)"
}

apt_refresh() { run_package_command 0 apt-get -q -o APT::Update::Error-Mode=any update; }
apt_upgrade() {
  # Unlike a hold, this pin leaves nothing behind after a crash.
  printf 'Package: %s\nPin: version *\nPin-Priority: -1\n\n' "${excluded[*]}" > $apt_preferences
  [ ! -e /etc/apt/preferences ] || cat /etc/apt/preferences >> $apt_preferences
  run_package_command 0 apt-get -qy -o Dir::Etc::Preferences=$apt_preferences -o APT::Get::AutomaticRemove=false -o Dpkg::Use-Pty=0 \
    -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold --fix-broken --no-remove --with-new-pkgs "$@" upgrade
}
dpkg_was_interrupted() { compgen -G '/var/lib/dpkg/updates/[0-9]*' > /dev/null; }
apt_pending() {
  if dpkg_was_interrupted; then
    echo dpkg
  else
    apt_upgrade --simulate
    awk '($1 == "Inst" || $1 == "Conf") && !seen[$2]++ {print $2}' $package_output
  fi
}
apt_install() {
  # apt repairs the packages that dpkg cannot configure yet.
  ! dpkg_was_interrupted || run_package_command '0|1' dpkg --force-confdef --force-confold --configure -a
  apt_upgrade
}

dnf_run() {
  run_package_command "$1" dnf -y '--setopt=*.skip_if_unavailable=0' --setopt={best,obsoletes,clean_requirements_on_remove,exit_on_lock}=0 \
    "${excluded[@]/#/--exclude=}" "${@:2}"
}
dnf_refresh() { dnf_run 0 --refresh makecache; }
dnf_pending() {
  dnf_run '0|100' -q check-update
  awk '/^Obsoleting/ {exit} /^[^ ]+[.](noarch|x86_64|i686|aarch64)( |$)/ {print $1}' $package_output
}
dnf_install() { dnf_run 0 upgrade; }

is_excluded_package() {
  local pattern
  for pattern in "${excluded[@]}"; do
    # shellcheck disable=SC2053  # it is a glob
    [[ $1 != $pattern ]] || return 0
  done
  return 1
}
zypper_refresh() { run_package_command 0 zypper --non-interactive refresh; }
zypper_pending() {
  local name
  run_package_command 0 zypper --non-interactive --no-refresh --no-color list-updates
  for name in $(awk -F' *[|] *' '$1 == "v" {print $(NF - 3)}' $package_output); do is_excluded_package "$name" || echo "$name"; done
}
# $@: the pending packages.
zypper_install() {
  local name update=(update --auto-agree-with-licenses --no-force-resolution)
  # zypper can exclude packages only with permanent locks, so the transaction is checked instead.
  run_package_command '0|102|103' zypper --non-interactive --no-refresh --xmlout "${update[@]}" --dry-run "$@"
  ! grep -q '<to-remove>' $package_output || fail os-update-failed "the updates would remove packages; nothing was installed"
  for name in $(grep -o '<solvable [^>]*' $package_output | sed 's/.* name="\([^"]*\)".*/\1/'); do
    ! is_excluded_package "$name" || fail os-update-failed "the updates would also change the package $name; nothing was installed"
  done
  run_package_command '0|102|103' zypper --non-interactive --no-refresh "${update[@]}" "$@"
}
