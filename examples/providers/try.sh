#!/usr/bin/env bash
# Tries a real provider: creates four servers, replaces a master, and deletes everything. This costs money, so each of these asks first.
# The replacement needs a fifth server for a few minutes. A new Hetzner account may be limited to five.
# The servers get your default SSH key, such as ~/.ssh/id_ed25519.
#   HCLOUD_TOKEN=... examples/providers/try.sh hetzner
# Further arguments are those of `mainstay init`. MAINSTAY is the program, if that is not on the PATH.
set -eu
file=$(mktemp -d)/cluster.yaml
run() { "${MAINSTAY:-mainstay}" "$@" -f "$file"; }
run init --provider "$@"
sed -i.template -e "s/^name: .*/name: trial-$RANDOM/" -e 's/^  w: {count: .*/  w: {count: 1}/' "$file"
trap 'run destroy || echo "Servers may be left. To delete them, run: mainstay destroy -f $file"' EXIT
run apply
run apply --replace m1
run verify
