#!/bin/bash
# Builds the image of the CloudNativePG operator from its Go module. $1: the image's name, whose tag is the version, $2: the archive to
# write. The release's manifests are written to "$2.yaml".
set -euo pipefail
name=$1 archive=$2
version=${name##*:} module=github.com/cloudnative-pg/cloudnative-pg architecture=$(dpkg --print-architecture)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
source=$(cd / && go mod download -json "$module@v$version" | sed -n 's/^\t"Dir": "\(.*\)",$/\1/p')
# The module prefers a newer toolchain than it requires.
GOTOOLCHAIN=local CGO_ENABLED=0 go build -C "$source" -mod=readonly -trimpath -buildvcs=false \
  -ldflags "-s -w -X $module/pkg/versions.buildVersion=$version" -o "$work/operator/manager_$architecture" ./cmd/manager

cd "$work"
ln -s "operator/manager_$architecture" manager
tar -cf layer.tar --mode=a+rX operator manager
printf '{"architecture":"%s","os":"linux","config":{"User":"65532:65532","Entrypoint":["/manager"]},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
  "$architecture" "$(sha256sum < layer.tar | cut -d' ' -f1)" > config.json
printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$name" > manifest.json
install -D -m 644 "$source/releases/cnpg-$version.yaml" "$archive.yaml"
tar -cf "$archive.part" manifest.json config.json layer.tar
mv "$archive.part" "$archive"
