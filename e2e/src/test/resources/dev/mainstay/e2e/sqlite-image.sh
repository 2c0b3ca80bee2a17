#!/bin/bash
# Builds an image of SQLite from Debian's packages. $1: the image's name, $2: the archive to write.
set -euo pipefail
name=$1 archive=$2
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
cd "$work"
# shellcheck disable=SC2016 # apt's own placeholders
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | sed -n 1p)
mmdebstrap --quiet --variant=extract --include=sqlite3,dash,coreutils bookworm root "$mirror"
rm -rf root/usr/share root/usr/lib/*/gconv root/{dev,var}/*
tar -cf layer.tar --numeric-owner -C root .
printf '{"architecture":"%s","os":"linux","config":{"Env":["PATH=/usr/bin:/bin"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
  "$(dpkg --print-architecture)" "$(sha256sum < layer.tar | cut -d' ' -f1)" > config.json
printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$name" > manifest.json
mkdir -p "$(dirname "$archive")"
tar -cf "$archive.part" manifest.json config.json layer.tar
mv "$archive.part" "$archive"
