#!/bin/bash
# Builds the image of the cloud controller manager in this directory. $1: the image's name, $2: the archive to write.
set -euo pipefail
name=$1 archive=$2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# The flags and module versions are those of the bundle's Kubernetes build, so Go finds almost every package in its cache.
CGO_ENABLED=0 go build -C "$(dirname "$0")" -mod=readonly -trimpath -buildvcs=false -tags selinux,notest,grpcnotrace -ldflags '-s -w' -o "$work/controller" .

cd "$work"
tar -cf layer.tar controller
printf '{"architecture":"%s","os":"linux","config":{"Entrypoint":["/controller"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
  "$(dpkg --print-architecture)" "$(sha256sum < layer.tar | cut -d' ' -f1)" > config.json
printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$name" > manifest.json
mkdir -p "$(dirname "$archive")"
tar -cf "$archive.part" manifest.json config.json layer.tar
mv "$archive.part" "$archive"
