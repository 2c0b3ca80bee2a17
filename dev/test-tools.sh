# Sourced by ./check: installs what the tests and linters need, and records what has to be left out. It starts no service.
TOOLS=${XDG_CACHE_HOME:-$HOME/.cache}/mainstay

# The reason for each need that this machine does not meet. A test names its needs with JUnit tags.
declare -A LEFT_OUT=()

# NEED FILE=PACKAGE...: the commands or files behind each need, with their Debian packages.
LINT_NEEDS='shellcheck shellcheck=shellcheck
npm npm=npm'
TEST_NEEDS='openssh ssh=openssh-client
shells tcsh=tcsh fish=fish zsh=zsh dash=dash
openssl openssl=openssl
apt apt-get=apt /usr/share/keyrings/debian-archive-keyring.gpg=debian-archive-keyring
qemu qemu-aarch64-static=qemu-user-static
xfs mkfs.xfs=xfsprogs
wireguard wg=wireguard-tools wireguard-go=wireguard-go
node-programs pgrep=procps ip=iproute2
root pgrep=procps ip=iproute2 socat=socat nft=nftables iptables=iptables openssl=openssl curl=curl wget=wget python3=python3'

has() { command -v "$1" > /dev/null || [[ $1 = /* && -e $1 ]]; }
is_left_out() { [ -n "${LEFT_OUT[$1]:-}" ]; }

# Prints the packages among FILE=PACKAGE... that are missing.
missing_packages() {
  local pair
  for pair; do [[ $pair != *=* ]] || has "${pair%=*}" || echo "${pair#*=}"; done | sort -u | paste -sd ' '
}

# Unpacks Debian packages into the directory $1 of the cache. Installing them would start their services.
unpack_packages() {
  has apt-get || return 1
  echo "mainstay: unpacking ${*:2} in $TOOLS/$1" >&2
  update_package_lists
  mkdir -p "$TOOLS/$1" && (cd "$TOOLS/$1" && apt-get download -qq "${@:2}" 2> /dev/null && for deb in ./*.deb; do dpkg -x "$deb" . && rm "$deb" || exit; done)
}

# Puts the program $1 in version $2 on the PATH. It comes from conda-forge, or is built from the Go package $3.
find_go_program() {
  local directory=$TOOLS/$1
  if [ ! -x "$directory/bin/$1" ]; then
    has micromamba || has go || return 1
    echo "mainstay: installing $1 in $directory" >&2
    if has micromamba && micromamba create -q -y -p "$directory/conda" -c conda-forge "$1=$2" > /dev/null; then
      mkdir -p "$directory/bin" && ln -sf "../conda/bin/$1" "$directory/bin/$1"
    else
      GOBIN=$directory/bin CGO_ENABLED=0 go install '-gcflags=all=-N -l -dwarf=false' "$3@v$2" || return 1
    fi
  fi
  PATH=$directory/bin:$PATH
}

# Debian 12's rclone cannot serve S3.
find_s3_server() { rclone serve --help 2> /dev/null | grep -q '^ *s3 ' || find_go_program rclone 1.76.1 github.com/rclone/rclone; }

# Builds Dex and kubelogin. Dex's releases are no versions of a Go module, so this names a commit.
find_oidc_tools() {
  local directory=$TOOLS/oidc commit=20261021142137-75eb19238e10
  [ ! -x "$directory/bin/dex" ] || return 0
  echo "mainstay: building Dex and kubelogin in $directory" >&2
  mkdir -p "$directory" && (
    cd "$directory" && export GOBIN=$directory/bin CGO_ENABLED=0 && echo 'module oidc' > go.mod &&
      go install '-gcflags=all=-N -l -dwarf=false' github.com/int128/kubelogin@v1.36.5 &&
      go get "github.com/dexidp/dex/cmd/dex@v0.0.0-$commit" "github.com/dexidp/dex/api/v2@v2.4.1-0.$commit" &&
      go install '-gcflags=all=-N -l -dwarf=false' github.com/dexidp/dex/cmd/dex
  )
}

# Sets PROMTOOL. Debian 12 has it only in the package of the Prometheus server.
find_promtool() {
  export PROMTOOL=$TOOLS/promtool/usr/bin/promtool
  [ -x "$PROMTOOL" ] || unpack_packages promtool promtool 2> /dev/null || unpack_packages promtool prometheus || PROMTOOL=$(command -v promtool)
}

# Puts PostgreSQL's server programs on the PATH. By default, Debian's package would also create a database server and start it.
find_postgres() {
  local programs setting=/etc/postgresql-common/createcluster.d/mainstay.conf
  if ! has initdb && ! compgen -G '/usr/lib/postgresql/*/bin/initdb' > /dev/null && can_install; then
    mkdir -p "${setting%/*}" && echo 'create_main_cluster = false' > $setting && install_packages postgresql
    rm -f $setting
  fi
  for programs in /usr/lib/postgresql/*/bin; do PATH=$programs:$PATH; done
  has initdb
}

# Installs the Python packages in the file $2 into the directory $1 of the cache.
find_python_tools() {
  local directory=$TOOLS/$1
  ! cmp -s "$2" "$directory/installed" || return 0
  python3 -c 'import ensurepip' 2> /dev/null || install_packages python3-venv || return 1
  echo "mainstay: installing $2 in $directory" >&2
  python3 -m venv --clear "$directory" &&
    "$directory/bin/pip" install -q --disable-pip-version-check --no-compile -r "$2" &&
    cp "$2" "$directory/installed"
}

find_javascript_checks() {
  [ -x "$TOOLS/javascript-checks/node_modules/.bin/tsc" ] ||
    npm install --silent --prefix "$TOOLS/javascript-checks" --ignore-scripts eslint@10.17.0 @eslint/js@10.0.1 typescript@7.1.2
}

# $1: needs, as in TEST_NEEDS.
# shellcheck disable=SC2086 # words
provide_packages() {
  local need pairs missing
  missing=$(missing_packages $1)
  [ -z "$missing" ] || install_packages $missing
  while read -r need pairs; do
    missing=$(missing_packages $pairs)
    [ -z "$missing" ] || LEFT_OUT[$need]="these Debian packages are missing: $missing"
  done <<< "$1"
}

provide_test_tools() {
  provide_packages "$TEST_NEEDS"
  unshare -mnpf --mount-proc ip link set lo up 2> /dev/null || LEFT_OUT[root]="they need root with the permission to create namespaces"
  is_left_out root || find_promtool || LEFT_OUT[promtool]="promtool is missing"
  find_postgres || LEFT_OUT[postgres]="PostgreSQL's server programs are missing"
  ! is_left_out root && [ -e /dev/loop-control ] && { grep -qw xfs /proc/filesystems || modprobe xfs; } || LEFT_OUT[xfs]="XFS cannot be mounted"
  find_s3_server || LEFT_OUT[rclone]="rclone 1.65 or later is missing"
  find_go_program restic 0.20.0 github.com/restic/restic/cmd/restic && ! is_left_out rclone || LEFT_OUT[restic]="restic or rclone is missing"
}

provide_lint_tools() {
  provide_packages "$LINT_NEEDS"
  is_left_out npm || find_javascript_checks || LEFT_OUT[npm]="npm could not install ESLint and TypeScript"
  go list -C e2e/load -m > /dev/null 2>&1 || LEFT_OUT[go]="Go 1.27 or later is missing"
  find_site_generator || LEFT_OUT[site]="Zensical could not be installed (it needs Python 3.15)"
  has actionlint || find_go_program actionlint 1.7.12 github.com/rhysd/actionlint/cmd/actionlint || LEFT_OUT[actionlint]="actionlint is missing"
}

list_left_out() {
  local need
  for need in "${!LEFT_OUT[@]}"; do
    echo "Left out, because ${LEFT_OUT[$need]}:"
    case $need in
      shellcheck) echo "  the linter for shell scripts" ;;
      npm) echo "  the linter and the type check for JavaScript" ;;
      go) echo "  the linter for Go" ;;
      site) echo "  the build of the manual" ;;
      actionlint) echo "  the linter for GitHub workflows" ;;
    esac
    grep -rlE --include='*Test.java' --include='*IT.java' "@Tag\(\"$need\"\)$([ "$need" != root ] || echo '|extends ScriptSandbox')" ./{*,features/*}/src/test |
      sed 's|.*/||; s|[.]java$||' | sort | xargs -r echo "tests tagged $need in" | fold -sw 120 | sed 's/^/  /'
  done
}

require_everything_in_ci() {
  [ -n "${CI:-}" ] && [ ${#LEFT_OUT[@]} != 0 ] || return 0
  echo "The variable CI is set, so nothing may be left out. Provide what is missing, or unset CI." >&2
  return 1
}

# Installs what the end-to-end classes $1 need. None of it is optional.
provide_e2e_tools() {
  local classes=$1
  runs() { [[ $classes = '*E2E' || ,$classes =~ ,($1)E2E ]]; }
  has go || { echo "mainstay: the end-to-end tests need Go 1.27: https://go.dev/dl" >&2; return 1; }
  find_tool ssh openssh-client "to copy files to hosts" && find_tool openssl openssl "to create certificates" &&
    find_tool curl curl "to test servers" && find_tool jq jq "to read JSON in scripts" || return 1
  ! runs 'Server|ServerVolumes|Guided|CloudProviders' || find_tool chromium chromium "to test the pages of the server" || return 1
  ! runs 'Adopt|Encryption|NewDefaults|VirtualMachine' || find_tool tcpdump tcpdump "to capture the traffic of pods" || return 1
  ! runs Oidc || find_oidc_tools || return 1
  ! runs Smoke || find_tool strace strace "to count the programs on hosts" || return 1
  ! runs Mac || { find_tool zip zip "to build the zip" && find_tool unzip unzip "to unpack it" && find_tool shasum perl "to verify a JDK"; } || return 1
  ! runs VirtualMachine || find_tool qemu-aarch64-static qemu-user-static "to run programs for arm64" || return 1
  ! runs 'Package|ServerLife|CloudProviders|Guided' || find_postgres || return 1
  ! runs OtherImplementations || { find_tool bsdtar libarchive-tools "to read a seed image" && find_python_tools provider-tools e2e/provider-tools.txt; } || return 1
  ! runs NodeController || [ -x "$TOOLS/ipmi/usr/bin/ipmi_sim" ] || unpack_packages ipmi openipmi libopenipmi0 libpopt0 || return 1
  ! runs 'Bucket|DatabaseBackups|DataLoss|LostMasters|RebuildHosts|ServerVolumes|VolumeBackups|VolumeDisks' || find_s3_server || return 1
  # The second OCI runtime is Debian's runc, because Debian 12's crun is too old for containerd 2.
  ! runs 'Pools|Conformance' || [ -x "$TOOLS/test-programs/usr/sbin/runc" ] || unpack_packages test-programs docker-registry runc
}
