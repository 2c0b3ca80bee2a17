# Sourced by ./package: the parts of packages, made in $work of the last commit.

NFPM=2.48.0

# All that Mainstay reaches, as jdeps sees it, but for java.desktop: libraries look for it, and do without.
MODULES_OF_JAVA=java.base,java.logging,java.management,java.naming,java.net.http,java.rmi,java.security.jgss,java.sql,java.xml,jdk.httpserver,jdk.unsupported

# amd64 or arm64, for the JDK at $1.
architecture_of() {
  case $(sed -n 's/^OS_ARCH="\(.*\)"/\1/p' "$1/release" 2> /dev/null) in
    x86_64 | amd64) echo amd64 ;;
    aarch64) echo arm64 ;;
    *) echo "package: $1 is not a JDK for x86_64 or aarch64" >&2; return 1 ;;
  esac
}

uname_of() { case $1 in amd64) echo x86_64 ;; arm64) echo aarch64 ;; esac; }

pom_version() { sed -n '/<artifactId>mainstay</,/<version>/s|.*<version>\(.*\)</version>.*|\1|p' pom.xml; }

# The time of the last commit in the format $1.
commit_time() { TZ=UTC git -C "$here" log -1 --format=%cd --date="format-local:$1"; }
# Gives that time to everything in $1.
set_times() { TZ=UTC find "$1" -exec touch -h -t "$(commit_time %Y%m%d%H%M.%S)" {} +; }

# The POM's version; that of a snapshot has the time of its commit, so that a later one replaces it.
package_version() {
  local version
  version=$(pom_version)
  case $version in
    *-SNAPSHOT) echo "${version%-SNAPSHOT}-dev.$(commit_time %Y%m%d%H%M)" ;;
    *) echo "$version" ;;
  esac
}

# Builds the last commit into the folder $1: mainstay-cli-*.jar, lib/*.jar and java.sh; and $work/sbom.json.
build_program() {
  local source=$work/source
  mkdir -p "$source" "$1"
  git archive HEAD | tar -xf - -C "$source"
  # shellcheck disable=SC2086 # words
  if ! (cd "$source" && "$MVN" -q -pl "${MODULES// /,}" -am -Ppackages $PROGRAM_ONLY "-Dbuild.version=$version" \
      "-Dbuild.commit= ($(git -C "$here" rev-parse --short=10 HEAD))" \
      "-Dproject.build.outputTimestamp=$SOURCE_DATE_EPOCH" package) > "$work/build.log" 2>&1; then
    cat "$work/build.log" >&2
    echo "package: the build failed" >&2
    return 1
  fi
  cp -r "$source"/cli/target/{mainstay-cli-*.jar,lib} "$1"
  cp "$source/dev/java.sh" "$1"
  cp "$source/cli/target/sbom.json" "$work"
  if ! run_class "$1" bundle.tools.PackedTools "$1/lib/mainstay-host-tools-$version.jar"; then
    rm -f "$1"/lib/mainstay-host-tools-*.jar
    echo "package: built without the host tools and the masters' Java runtime, so users of this package must download them from Debian" >&2
  fi
}

# Runs the class $2 of the program in $1 with the arguments that follow.
run_class() {
  "$JAVA_HOME/bin/java" -cp "$(echo "$1"/mainstay-cli-*.jar):$1/lib/*" "dev.mainstay.$2" "${@:3}"
}

# Writes what the program in $1 says of itself into $2: man pages and completions.
write_pages() {
  local run
  class_path "$1"
  run=("$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -cp "$CLASS_PATH")
  mkdir -p "$2"/{man/man1,bash-completion/completions,zsh/site-functions,fish/vendor_completions.d,doc/mainstay}
  "${run[@]}" dev.mainstay.cli.manual.ManPages "$2/man/man1" "$version" "$SOURCE_DATE_EPOCH"
  gzip -9n "$2"/man/man1/*
  "${run[@]}" dev.mainstay.cli.Main completion bash > "$2/bash-completion/completions/mainstay"
  "${run[@]}" dev.mainstay.cli.Main completion fish > "$2/fish/vendor_completions.d/mainstay.fish"
  {
    echo "#compdef mainstay"
    "${run[@]}" dev.mainstay.cli.Main completion zsh
    # zsh reads the file at the first question, and wants its answer
    echo "_bash_complete -o default -F _complete_mainstay"
  } > "$2/zsh/site-functions/_mainstay"
  cp LICENSE "$2/doc/mainstay"
}

# With the JDK at $1, if one comes along.
write_licences() {
  "$JAVA_HOME/bin/java" -cp "$work/program/lib/*" packaging/Licences.java "$work/sbom.json" "$work/share/doc/mainstay" "$@"
  set_times "$work/share"
}

# Copies the program in $1 to $2, and adds Java and what lets it start quickly.
add_runtime() {
  local link=() list=$work/classes
  mkdir "$2"
  cp -r "$1"/. "$2"
  install -D -m 755 packaging/mainstay "$2/bin/mainstay"
  [ "$target" = "$JAVA_HOME" ] || link=(--module-path "$target/jmods")
  if [ ${#link[@]} -gt 0 ] && [ ! -d "$target/jmods" ]; then
    echo "package: $target has no jmods directory. Install the jmods of that JDK." >&2
    return 1
  fi
  "$JAVA_HOME/bin/jlink" "${link[@]}" --add-modules "$MODULES_OF_JAVA" --output "$2/runtime" --strip-java-debug-attributes \
    --no-header-files --no-man-pages --compress zip-0 --exclude-files '**.debuginfo,**.diz'
  rm -f "$2"/runtime/bin/{keytool,rmiregistry}
  # jlink copies the trust store of this machine. Mainstay uses the CAs of the machine that it runs on.
  rm -f "$2/runtime/lib/security/cacerts"
  # the archive names files with their times
  set_times "$2"
  if [ "$(uname -m)" != "$(uname_of "$architecture")" ]; then
    echo "package: the $architecture package starts more slowly, because its class archive can be created only on that architecture" >&2
    return
  fi
  class_list "$work/source" > "$list"
  (
    cd "$2"
    JAVA_HOME=runtime
    jvm
    class_path .
    # The JVM occasionally writes a different archive for the same input, so take the first result that it writes twice.
    digests=
    for _ in 1 2 3 4 5; do
      dump_classes "$list" start.jsa
      digest=$(sha256sum < start.jsa)
      [[ $digests != *"$digest"* ]] || break
      digests+=$digest
    done
    set_times start.jsa
  )
}

make_tar() {
  local folder=mainstay-$version
  mkdir "$work/tar"
  cp -a "$work/installed" "$work/tar/$folder"
  cp -a "$work/share" "$work/tar/$folder/share"
  tar -C "$work/tar" --sort=name --mtime="@$SOURCE_DATE_EPOCH" --owner=0 --group=0 --numeric-owner --format=gnu -c "$folder" |
    gzip -n > "$1"
}

make_zip() {
  local folder=$work/zip/mainstay-$version
  mkdir -p "$folder"
  cp -a "$work"/program/lib "$work/share" packaging/any/* "$folder"
  cp -a "$work"/program/mainstay-cli-*.jar "$folder/lib"
  set_times "$work/zip"
  (cd "$work/zip" && find . -type f | LC_ALL=C sort | zip -q -X -9 -@ "$1")
}

# The container image, which has no man pages to show.
make_image() {
  cp -r "$work/share/doc/mainstay" "$work/installed/doc"
  run_class "$work/program" bundle.image.ContainerImage "$work/installed" "$architecture" "$version" "$1"
}

# $1: deb or rpm.
make_with_nfpm() {
  local nfpm glibc
  nfpm=$(find_nfpm)
  # the newest that Java was linked with
  glibc=$(find "$work/installed/runtime" -type f -exec grep -aoh 'GLIBC_[0-9.]*' {} + | sort -Vu | sed -n '$s/GLIBC_//p')
  GLIBC=$glibc VERSION=$version ARCH=$architecture FILES=$work \
    "$nfpm" package --config packaging/nfpm.yaml --packager "$1" --target "$2" > "$work/nfpm.log" || { cat "$work/nfpm.log" >&2; return 1; }
}

# Prints where nfpm is, which writes .deb and .rpm without their tools; builds it once.
find_nfpm() {
  local folder=${XDG_CACHE_HOME:-$HOME/.cache}/mainstay/nfpm-$NFPM
  if [ ! -x "$folder/nfpm" ]; then
    find_tool go golang "1.26 or newer, to build nfpm"
    echo "package: building nfpm, which takes a minute or two the first time" >&2
    GOBIN=$folder go install "github.com/goreleaser/nfpm/v2/cmd/nfpm@v$NFPM" 2> "$work/nfpm.log" || { cat "$work/nfpm.log" >&2; return 1; }
  fi
  echo "$folder/nfpm"
}
