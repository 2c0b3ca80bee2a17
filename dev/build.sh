# Sourced by ./mainstay: builds the program when a source is newer than the last build.
# Whatever ./mainstay and "./package zip" run must work on macOS, with bash 3.2 and without GNU's options.
FEATURES="features/volumes features/servers features/ingress features/addons features/autopilot features/adoption features/drill"
MODULES="model engine ssh endpoint controller bundle cluster $FEATURES operations server playground cli"

# Only ./check checks the format and the dependencies.
UNCHECKED="-Denforcer.skip -Dspotless.check.skip"
PROGRAM_ONLY="-DskipTests -DskipTestSources $UNCHECKED"

can_install() { [ "$(id -u)" = 0 ] && command -v apt-get > /dev/null; }

# One unreachable source fails the update, although the packages may be available.
update_package_lists() {
  [ -n "${lists_updated:-}" ] || ! can_install || apt-get update -qq || true
  lists_updated=yes
}

install_packages() {
  can_install || return 1
  echo "mainstay: installing packages with apt-get: $*" >&2
  update_package_lists
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" > /dev/null < /dev/null
}

# Installs the Debian package $2 if the command $1 is missing, or says how to get it.
find_tool() {
  local installer='sudo apt-get'
  if command -v "$1" > /dev/null || install_packages "$2"; then return 0; fi
  [ "$(uname -s)" != Darwin ] || installer=brew
  echo "mainstay: needs $1 $3: $installer install $2" >&2
  return 1
}

# Sets MVN to the installed Maven if it is new enough, or else to the wrapper in the checkout $here. Without unzip, the wrapper's checksum does not match.
find_maven() {
  export MAVEN_OPTS=${MAVEN_OPTS:--XX:+UseSerialGC -Xms1g}
  MVN=mvn
  if [[ $(mvn --version 2> /dev/null) =~ Maven\ (3\.[1-9][0-9]|[4-9]) ]]; then return 0; fi
  MVN=$here/mvnw
  find_tool unzip unzip "to download Maven" && "$MVN" --version > /dev/null && return 0
  echo "mainstay: needs Maven 3.10 or later to build itself, and could not download it. Install it from https://maven.apache.org." >&2
  return 1
}

# The class path has every jar in these directories, and Maven does not delete those of other versions.
remove_outdated_jars() {
  [ ! "$1/pom.xml" -nt "$1/cli/target/lib" ] || rm -rf "$1"/cli/target/{lib,*.jar}
}

# Deletes the classes whose sources have changed or are gone, and the classes that name one of them.
remove_outdated_classes() {
  local class source
  find ./{*,features/*}/target/{,test-}classes -path '*/dev/mainstay/*.class' ! -name '*[$-]*' ! -name 'Jte*' 2> /dev/null | while read -r class; do
    source=${class/target\/classes/src/main/java}
    source=${source/target\/test-classes/src/test/java}
    source=${source%.class}.java
    [[ -e $source && ! $source -nt $class ]] || { rm "$class"; basename "$class" .class; }
  done | grep -rlwF -f /dev/stdin ./{*,features/*}/src/{main,test}/java |
    sed 's|src/main/java|target/classes|; s|src/test/java|target/test-classes|; s|java$|class|' | xargs rm -f
}

# The commit that a build is of, as mainstay --version has it after the version: " (13bf7847a9)". Nothing where git does not know.
built_commit() { git describe --always --abbrev=10 --exclude '*' --dirty 2> /dev/null | sed 's/.*/ (&)/'; }

# Locks the file that is open as descriptor 9. macOS has no flock.
lock_build() { if command -v flock > /dev/null; then flock 9; else perl -e 'flock STDOUT, 2 or die $!' >&9; fi; }

build_if_stale() {
  local here=$1 stamp=$1/cli/target/.built sources=() module
  for module in $MODULES; do sources+=("$here/$module/src/main" "$here/$module/pom.xml"); done
  if [ -f "$stamp" ] && [ -z "$(find "${sources[@]}" "$here"/{,features/}pom.xml -newer "$stamp" -print -quit)" ]; then
    return 0
  fi
  find_maven || return 1
  printf 'mainstay: building (about a minute the first time):' >&2
  (
    cd "$here"
    lock_build
    remove_outdated_jars "$here"
    # shellcheck disable=SC2086 # words
    "$MVN" -T 2 -pl "${MODULES// /,}" -am $PROGRAM_ONLY "-Dbuild.commit=$(built_commit)" package 2>&1 | tee .build.log |
      sed -n 's/^\[INFO\] Building Mainstay: \([a-z]*\).*/ \1/p' | tr -d '\n' >&2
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
