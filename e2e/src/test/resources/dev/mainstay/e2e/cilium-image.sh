#!/bin/bash
# Builds one image with Cilium's agent, operator and CNI plugin from the Go module, for machines without access to a registry. It has no
# Envoy. $1: Cilium's version, $2: the image's name, $3: the archive to write.
set -euo pipefail
version=$1 name=$2 archive=$3
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
root=$work/root
source=$(cd / && go mod download -json "github.com/cilium/cilium@v$version" | sed -n 's/^\t"Dir": "\(.*\)",$/\1/p')
(cd "$source" && CGO_ENABLED=0 GOFLAGS=-mod=readonly go build -trimpath -buildvcs=false -tags osusergo,ipam_provider_operator \
  -ldflags "-s -w -X github.com/cilium/cilium/pkg/version.ciliumVersion=$version" -o "$work/bin/" \
  ./daemon ./operator ./plugins/cilium-cni ./cilium-dbg ./tools/mount ./tools/sysctlfix)

# The agent compiles its BPF programs on each node.
# shellcheck disable=SC2016 # apt's own placeholders
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' 'Label: Debian' | sed -n 1p)
mmdebstrap --quiet --variant=essential --include=clang-19,bpftool,iproute2,iptables,ipset,kmod,mount bookworm "$root" "$mirror"
rm -rf "$root"/usr/share/{doc,locale,man} "$root"/usr/lib/gcc "$root"/usr/include "${root:?}"/dev/*
ln -s clang-19 "$root/usr/bin/clang"

install "$work/bin/daemon" "$root/usr/bin/cilium-agent"
install "$work/bin/operator" "$root/usr/bin/cilium-operator-generic"
install "$work/bin/cilium-dbg" "$root/usr/bin/cilium-dbg"
install "$work/bin/mount" "$root/usr/bin/cilium-mount"
install "$work/bin/sysctlfix" "$root/usr/bin/cilium-sysctlfix"
install -D "$work/bin/cilium-cni" "$root/opt/cni/bin/cilium-cni"
install "$source"/plugins/cilium-cni/{install-plugin,cni-uninstall}.sh "$source/images/cilium/init-container.sh" "$root"
mkdir -p "$root/var/lib/cilium" "$root/home/cilium" "$work/image"
cp -r --no-preserve=mode "$source/bpf" "$root/var/lib/cilium"

cd "$work/image"
tar -cf layer.tar -C "$root" .
printf '{"architecture":"%s","os":"linux","config":{"Env":["PATH=/usr/sbin:/usr/bin:/sbin:/bin"],"WorkingDir":"/home/cilium"},"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
  "$(dpkg --print-architecture)" "$(sha256sum < layer.tar | cut -d' ' -f1)" > config.json
printf '[{"Config":"config.json","RepoTags":["%s"],"Layers":["layer.tar"]}]' "$name" > manifest.json
mkdir -p "$(dirname "$archive")"
tar -cf "$archive.part" manifest.json config.json layer.tar
mv "$archive.part" "$archive"
