#!/bin/bash
# Builds the image example.com/shop:1 with Go alone. $1: the archive to write. $2: the architecture of the servers, by default amd64.
set -euo pipefail
architecture=${2:-amd64}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
CGO_ENABLED=0 GOOS=linux GOARCH=$architecture go build -C "$(dirname "$0")" -trimpath -buildvcs=false -ldflags '-s -w' -o "$work/shop" .
chmod 755 "$work/shop"
tar -cf "$work/layer.tar" -C "$work" shop
printf '{"architecture":"%s","os":"linux","config":{"User":"65532","Entrypoint":["/shop"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
  "$architecture" "$(openssl dgst -sha256 -r < "$work/layer.tar" | cut -d' ' -f1)" > "$work/config.json"
echo '[{"Config":"config.json","RepoTags":["example.com/shop:1"],"Layers":["layer.tar"]}]' > "$work/manifest.json"
tar -cf "$1" -C "$work" manifest.json config.json layer.tar
