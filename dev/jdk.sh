# Sourced by ./mainstay and ./check: sets JAVA_HOME to a JDK 25 or newer, and gets one where there is none.

# Sets $major to the version of the JDK at $1, 25 for 25.0.3: by the file that each has, or else by asking it, which takes longer.
jdk_major() {
  local line
  major=
  if [ -r "$1/release" ]; then
    while IFS= read -r line || [ -n "$line" ]; do
      case $line in JAVA_VERSION=*) major=${line#*=} ;; esac
    done < "$1/release"
  fi
  [ -n "$major" ] || major=$("$1/bin/java" -XshowSettings:properties -version 2>&1 | sed -n 's/^ *java\.specification\.version = //p')
  major=${major#\"}
  major=${major%%[!0-9]*}
}

# systemd and cron may give none
[ -n "${HOME:-}" ] || { HOME=$(cd ~ && pwd); export HOME; }

find_jdk() {
  if known_jdk; then return 0; fi
  echo "mainstay: needs JDK 25, which is not in \$JAVA_HOME or in the usual directories" >&2
  if { get_package || get_temurin; } && known_jdk; then return 0; fi
  cat >&2 <<'EOF'
mainstay: got no JDK 25; install one by hand:
    Debian 13, Ubuntu 24.04 or newer: sudo apt-get install openjdk-25-jdk-headless
    macOS: brew install --cask temurin@25
    anywhere: install Temurin 25 (https://adoptium.net), or: sdk install java 25-tem
    then run this command again; MAINSTAY_JAVA_HOME=/path/to/jdk names one that lies elsewhere
EOF
  return 1
}

known_jdk() {
  local candidate major of_macos=
  [ ! -x /usr/libexec/java_home ] || of_macos=$(/usr/libexec/java_home -v 25+ 2> /dev/null) || true
  for candidate in "${MAINSTAY_JAVA_HOME:-}" "${JAVA_HOME:-}" /usr/lib/jvm/*25* /usr/lib/jvm/*2[6-9]* /opt/*jdk*25* \
      "$of_macos" {/opt/homebrew,/usr/local}/opt/openjdk{@25,}/libexec/openjdk.jdk/Contents/Home \
      "$HOME"/.sdkman/candidates/java/25* "$HOME"/.jdks/*25* "${XDG_CACHE_HOME:-$HOME/.cache}"/mainstay/jdk/*25*{,/Contents/Home}; do
    [ -n "$candidate" ] && [ -x "$candidate/bin/javac" ] || continue
    jdk_major "$candidate"
    [ "${major:-0}" -ge 25 ] || continue
    JAVA_HOME=$candidate
    export JAVA_HOME
    return 0
  done
  return 1
}

# That of the distribution, where root may install it.
get_package() {
  local package=openjdk-25-jdk-headless
  [ "$(id -u)" = 0 ] && command -v apt-get > /dev/null || return 1
  apt-get update -qq > /dev/null 2>&1
  apt-cache show $package > /dev/null 2>&1 || return 1
  echo "mainstay: installing it (apt-get install $package, about 100 MB)" >&2
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $package > /dev/null
}

# Adoptium's, checked by its digest, into the cache. MAINSTAY_ADOPTIUM names a mirror of their API.
get_temurin() {
  local folder=${XDG_CACHE_HOME:-$HOME/.cache}/mainstay/jdk package link digest work machine=x64 got=1 system=linux sha256=sha256sum
  case $(uname -m) in aarch64 | arm64) machine=aarch64 ;; esac
  [ "$(uname -s)" != Darwin ] || system=mac sha256='shasum -a 256'
  command -v curl > /dev/null || { echo "mainstay: cannot download the JDK because curl is not installed" >&2; return 1; }
  package=$(curl -fsSL --max-time 30 \
    "${MAINSTAY_ADOPTIUM:-https://api.adoptium.net}/v3/assets/latest/25/hotspot?architecture=$machine&image_type=jdk&os=$system&vendor=eclipse" |
    tr -d ' \n' | grep -o '"package":{[^}]*}' | head -n 1)
  link=$(sed -n 's/.*"link":"\([^"]*\)".*/\1/p' <<< "$package")
  digest=$(sed -n 's/.*"checksum":"\([0-9a-f]\{64\}\)".*/\1/p' <<< "$package")
  [ -n "$link" ] && [ -n "$digest" ] || return 1
  echo "mainstay: downloading Temurin 25 into $folder (about 140 MB): $link" >&2
  mkdir -p "$folder"
  work=$(mktemp -d "$folder/.getting.XXXXXX")
  if curl -fsSL "$link" -o "$work/jdk.tar.gz" && echo "$digest  $work/jdk.tar.gz" | $sha256 -c --quiet >&2 &&
    mkdir "$work/jdk" && tar -xzf "$work/jdk.tar.gz" -C "$work/jdk" && mv "$work"/jdk/* "$folder"; then got=0; fi
  rm -rf "$work"
  return $got
}
