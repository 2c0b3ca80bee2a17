# Sourced by ./mainstay: builds the program when a source is newer than the last build.
MODULES="model engine ssh endpoint bundle cluster operations server playground cli"

# What checks the source takes most of a build's time, and is ./check's.
UNCHECKED="-Dcompiler.plugin=-XDunchecked -Denforcer.skip -Dspotless.check.skip"
PROGRAM_ONLY="-DskipTests -DskipTestSources $UNCHECKED"

# Installs the Debian package $2 where the command $1 is missing and may be installed, or says how to get it.
find_tool() {
  command -v "$1" > /dev/null && return 0
  if [ "$(id -u)" = 0 ] && command -v apt-get > /dev/null; then
    echo "mainstay: installing $1 (apt-get install $2)" >&2
    apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$2" > /dev/null
    return
  fi
  echo "mainstay: needs $1 $3: sudo apt-get install $2" >&2
  return 1
}

# Sets PROMTOOL. Debian 12 has promtool only in the package of the Prometheus server, so that package is unpacked instead of installed.
find_promtool() {
  local cache=${XDG_CACHE_HOME:-$HOME/.cache}/mainstay/promtool package=prometheus
  export PROMTOOL=$cache/usr/bin/promtool
  [ ! -x "$PROMTOOL" ] || return 0
  if command -v promtool > /dev/null; then
    PROMTOOL=$(command -v promtool)
    return 0
  fi
  echo "mainstay: downloading promtool to test the alert rules" >&2
  apt-get update -qq
  ! apt-cache show promtool 2> /dev/null | grep -q . || package=promtool
  mkdir -p "$cache" && (cd "$cache" && apt-get download -qq $package 2> /dev/null && dpkg -x ./*.deb . && rm ./*.deb) && return 0
  echo "mainstay: needs promtool to test the alert rules: sudo apt-get install $package" >&2
  return 1
}

# Puts an rclone that can serve S3 on the PATH. Debian's is too old, so it comes from conda-forge or is built with Go.
find_s3_server() {
  local directory=${XDG_CACHE_HOME:-$HOME/.cache}/mainstay/rclone version=1.73.3
  rclone serve --help 2> /dev/null | grep -q '^ *s3 ' && return 0
  if [ ! -x "$directory/bin/rclone" ]; then
    echo "mainstay: installing rclone in $directory" >&2
    if command -v micromamba > /dev/null && micromamba create -q -y -p "$directory/conda" -c conda-forge "rclone=$version" > /dev/null; then
      mkdir -p "$directory/bin" && ln -sf ../conda/bin/rclone "$directory/bin/rclone"
    elif ! GOBIN=$directory/bin go install "github.com/rclone/rclone@v$version"; then
      echo "mainstay: needs rclone 1.65 or newer to test backups: install it, or install micromamba or Go" >&2
      return 1
    fi
  fi
  PATH=$directory/bin:$PATH
}

# Puts PostgreSQL's server programs on the PATH. Debian's package also starts a server, which the tests do not use.
find_postgres() {
  local programs
  compgen -G '/usr/lib/postgresql/*/bin/initdb' > /dev/null || find_tool initdb postgresql "to test the server's storage" || return 1
  for programs in /usr/lib/postgresql/*/bin; do PATH=$programs:$PATH; done
}

# Lints and type-checks the script of the server's pages.
check_javascript() {
  local cache=${XDG_CACHE_HOME:-$HOME/.cache}/mainstay/javascript-checks script=server/src/main/resources/dev/mainstay/server/pages/mainstay.js
  find_tool npm npm "to check JavaScript" || return 1
  [ -x "$cache/node_modules/.bin/tsc" ] ||
    npm install --silent --prefix "$cache" --ignore-scripts eslint@9.39.1 @eslint/js@9.39.1 typescript@5.9.3 || return 1
  NODE_PATH=$cache/node_modules "$cache/node_modules/.bin/eslint" -c dev/eslint.config.cjs $script &&
    "$cache/node_modules/.bin/tsc" --noEmit --strict --allowJs --skipLibCheck --target es2022 $script
}

# Checks the load generator of the tests.
check_go() {
  command -v go > /dev/null || { echo "mainstay: needs Go 1.26 to check e2e/load: https://go.dev/dl" >&2; return 1; }
  CGO_ENABLED=0 go vet -C e2e/load . && ! "$(go env GOROOT)/bin/gofmt" -d e2e/load | grep .
}

find_maven() { find_tool mvn maven "to build itself"; }

# The commit that a build is of, as mainstay --version has it after the version: " (13bf7847a9)". Nothing where git does not know.
built_commit() { git describe --always --abbrev=10 --exclude '*' --dirty 2> /dev/null | sed 's/.*/ (&)/'; }

build_if_stale() {
  local here=$1 stamp=$1/cli/target/.built sources=() module
  for module in $MODULES; do sources+=("$here/$module/src/main" "$here/$module/pom.xml"); done
  # what dev/learn.sh runs beside the program
  sources+=("$here/ssh/src/test")
  if [ -f "$stamp" ] && [ -z "$(find "${sources[@]}" "$here/pom.xml" -newer "$stamp" -print -quit)" ]; then
    return 0
  fi
  find_maven || return 1
  printf 'mainstay: building (about a minute the first time):' >&2
  (
    cd "$here"
    flock 9
    # shellcheck disable=SC2086 # words
    mvn -pl "${MODULES// /,}" $PROGRAM_ONLY "-Dbuild.commit=$(built_commit)" package 2>&1 | tee .build.log |
      sed -un 's/^\[INFO\] Building Mainstay: \([a-z]*\).*/ \1/p' | tr -d '\n' >&2
    if [ "${PIPESTATUS[0]}" != 0 ]; then
      printf '\n' >&2
      grep '^\[ERROR\]' .build.log >&2 || cat .build.log >&2
      echo "mainstay: the build failed" >&2
      exit 1
    fi
    printf '\n' >&2
    rm -f .build.log
    touch "$stamp"
  ) 9> "$here/.build.lock" || return 1
}

# Unpacks a registry and a second OCI runtime for the tests, without installing their packages. The runtime is Debian's runc, because
# Debian 12's crun is too old for containerd 2.
find_test_programs() {
  local cache=${XDG_CACHE_HOME:-$HOME/.cache}/mainstay/test-programs
  [ ! -x "$cache/usr/bin/docker-registry" ] || [ ! -x "$cache/usr/sbin/runc" ] || return 0
  echo "mainstay: downloading docker-registry and runc for the tests" >&2
  apt-get update -qq
  mkdir -p "$cache" && (cd "$cache" && apt-get download -qq docker-registry runc 2> /dev/null && for deb in ./*.deb; do dpkg -x "$deb" . && rm "$deb"; done)
}
