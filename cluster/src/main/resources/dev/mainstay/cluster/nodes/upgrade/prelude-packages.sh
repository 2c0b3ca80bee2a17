# Operating system updates. Each package manager has four functions: NAME_refresh, NAME_pending, which prints the packages to update,
# NAME_remove_old_kernels and NAME_install.
# Needs: package-state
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
  [[ $status =~ ^($1)$ ]] || fail os-update-failed "$2 exited with status $status:$("${quote_output:-last_lines}")"
}
last_lines() { echo; tail -n 8 $package_output | cut -c1-300; }
# A failed refresh repeats its cause for each repository.
first_error() { echo " $({ grep -m 1 -E '^(E:|Error:|Error message:)' $package_output || tail -n 1 $package_output; } | cut -c1-300)"; }

apt_refresh() { run_package_command 0 apt-get -q -o APT::Update::Error-Mode=any update; }
apt_upgrade() {
  # Unlike a hold, this pin leaves nothing behind after a crash.
  printf 'Package: %s\nPin: version *\nPin-Priority: -1\n\n' "${excluded[*]}" > $apt_preferences
  [ ! -e /etc/apt/preferences ] || cat /etc/apt/preferences >> $apt_preferences
  run_package_command 0 apt-get -qy -o Dir::Etc::Preferences=$apt_preferences -o APT::Get::AutomaticRemove=false -o Dpkg::Use-Pty=0 \
    -o Dpkg::Options::=--force-confdef -o Dpkg::Options::=--force-confold --fix-broken --no-remove --with-new-pkgs "$@" upgrade
}
apt_pending() {
  if dpkg_was_interrupted; then
    echo dpkg
  else
    apt_upgrade --simulate
    awk '($1 == "Inst" || $1 == "Conf") && !seen[$2]++ {print $2}' $package_output
  fi
}
# apt repairs the packages that dpkg cannot configure yet.
resume_dpkg() { ! dpkg_was_interrupted || run_package_command '0|1' dpkg --force-confdef --force-confold --configure -a; }
# Removes the kernels that "apt autoremove" would remove, and nothing else of that. Kernels that are held or were installed by hand stay.
apt_remove_old_kernels() {
  local newest old
  resume_dpkg
  newest=$(printf '%s\n' /boot/vmlinu[xz]-* | sort -V | tail -n 1)
  # With broken dependencies, apt lists nothing. The upgrade repairs those.
  run_package_command '0|100' apt-get -q --simulate autoremove
  mapfile -t old < <(
    awk '$1 == "Remv" && $2 ~ /^linux-(image|modules|headers|tools)-(.*-)?[0-9]+[.][0-9]/ {print $2}' $package_output |
      grep -vF -e "$(uname -r)" -e "${newest#*-}"
  )
  [ ${#old[@]} = 0 ] || run_package_command 0 apt-get -qy -o APT::Get::AutomaticRemove=false -o Dpkg::Use-Pty=0 purge "${old[@]}"
}
apt_install() {
  resume_dpkg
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
# It fails if there is no old kernel.
dnf_remove_old_kernels() { dnf_run '0|1' --setopt=installonly_limit=2 remove --oldinstallonly; }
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
zypper_remove_old_kernels() { run_package_command '[0-9]+' zypper --non-interactive purge-kernels; }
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

# The size in KiB of the largest of the files $@; 0 if none exists.
largest_kib() { { stat -c %s "$@" 2> /dev/null || true; } | awk '$1 > most {most = $1} END {printf "%d\n", most / 1024}'; }
boot_free_kib() { df -Pk /boot | awk 'NR == 2 {print $4}'; }
# Makes room in /boot for the pending packages $1. If it fills up, the installation stops halfway, and the new kernel may not boot.
prepare_boot_directory() {
  local initrd needed
  [ -d /boot ] || return 0
  # Many packages rebuild the initrd, which is written beside the old one.
  initrd=$(largest_kib /boot/init{rd,ramfs}*)
  needed=$initrd
  ! grep -qE '^(linux-image|kernel)' <<< "$1" || needed=$((2 * initrd + $(largest_kib /boot/vmlinu[xz]-*)))
  # dnf and zypper limit the number of kernels themselves.
  [ "$manager" != apt ] && [ "$(boot_free_kib)" -ge $needed ] || "${manager}_remove_old_kernels"
  [ "$(boot_free_kib)" -ge $needed ] ||
    fail host-out-of-space "the updates need $((needed / 1024)) MiB in /boot, which has $(($(boot_free_kib) / 1024)) MiB free"
}
