#!/bin/bash
# Builds an image of PostgreSQL 15 from Debian's packages, which CloudNativePG can also run. $1: the image's name, $2: the archive to write.
set -euo pipefail
name=$1 archive=$2
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
root=$work/root
# shellcheck disable=SC2016 # apt's own placeholders
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | sed -n 1p)
mmdebstrap --quiet --variant=extract --include=postgresql-15,dash,coreutils,libc-bin,grep,tar,gzip bookworm "$root" "$mirror"

# The JIT compiler and Perl are more than half of the size. The programs in /usr/bin that need Perl only wrap those on the PATH.
rm -rf "$root"/usr/lib/postgresql/15/lib/{bitcode,llvmjit*} "$root"/usr/lib/*/{libLLVM*,libz3*,libperl*,perl*,gconv} "$root"/usr/lib/llvm* \
  "$root"/usr/bin/{perl*,pg_*,psql} "$root"/usr/share/{doc,i18n,info,locale,man,perl*,postgresql/15/man} "${root:?}"/{dev,var}/*
echo 'jit = off' >> "$root/usr/share/postgresql/15/postgresql.conf.sample"
printf '%s\n' root:x:0:0::/:/bin/sh postgres:x:26:26::/var/lib/postgresql:/bin/sh > "$root/etc/passwd"
printf '%s\n' root:x:0: postgres:x:26: > "$root/etc/group"
install -d -o 26 -g 26 "$root"/var/{lib,run}/postgresql
install -d -m 1777 "$root/tmp"

cd "$work"
tar -cf layer.tar --numeric-owner -C "$root" .
# SIGINT requests a fast shutdown. After SIGTERM, PostgreSQL waits for its clients to disconnect.
printf '{"architecture":"%s","os":"linux","config":{"User":"26:26","StopSignal":"SIGINT","Env":["PATH=/usr/lib/postgresql/15/bin:/usr/bin:/bin"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
  "$(dpkg --print-architecture)" "$(sha256sum < layer.tar | cut -d' ' -f1)" > config.json
printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$name" > manifest.json
mkdir -p "$(dirname "$archive")"
tar -cf "$archive.part" manifest.json config.json layer.tar
mv "$archive.part" "$archive"
