#!/usr/bin/env bash
# Prints a folder with the JDK 25 that Debian 13 has for arm64, for ./package --jdk; gets it first, through this machine's
# mirror of Debian, where the cache has none. Runs on Debian of any architecture.
set -euo pipefail
cache=${XDG_CACHE_HOME:-$HOME/.cache}/mainstay/jdk-arm64
jdk=$cache/usr/lib/jvm/java-25-openjdk-arm64
if [ ! -d "$jdk/jmods" ]; then
  mirror=$(apt-get indextargets --format '$(ORIGIN) $(LABEL) $(REPO_URI)' 'Created-By: Packages' | sed -n 's/^Debian Debian //p' | head -n 1)
  if [ -z "$mirror" ]; then
    echo "arm64-jdk.sh: apt has no Debian mirror. Run apt-get update, or unpack a JDK 25 for arm64 with its jmods yourself." >&2
    exit 1
  fi
  echo "arm64-jdk.sh: downloading Debian's openjdk-25 for arm64, 370 MB" >&2
  mkdir -p "$cache"
  work=$(mktemp -d "$cache/.getting.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  mkdir -p "$work"/{lists,archives}/partial "$work/root"
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror trixie main" > "$work/sources.list"
  apt=(apt-get -qq -o Dir::Etc::sourcelist="$work/sources.list" -o Dir::Etc::sourceparts=- -o Dir::State::Lists="$work/lists"
    -o Dir::State::status=/dev/null -o Dir::Cache="$work" -o APT::Architecture=arm64 -o APT::Architectures=arm64
    -o APT::Sandbox::User=root)
  "${apt[@]}" update >&2
  (cd "$work" && "${apt[@]}" download openjdk-25-jdk-headless openjdk-25-jre-headless >&2)
  for package in "$work"/*.deb; do dpkg-deb -x "$package" "$work/root"; done
  rm -rf "${cache:?}/usr"
  mv "$work/root/usr" "$cache/usr"
fi
echo "$jdk"
