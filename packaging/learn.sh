#!/usr/bin/env bash
# Records in packaging/start-classes.txt the classes and lambdas that short commands load. Outdated lines only cost speed.
# It omits Mainstay's classes, which dev/class-cache.sh adds, and Bouncy Castle, whose signed jars the JDK cannot archive.
# Usage: packaging/learn.sh [PLAYGROUND]. That playground must be healthy. Create it with --provider, so that those classes are recorded too.
set -euo pipefail
here=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
cd "$here"
. dev/jdk.sh
. dev/java.sh
find_jdk
./mainstay --version
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
jvm status
class_path "$here/cli/target"
run() { "${JVM[@]}" -Xshare:off -XX:DumpLoadedClassList="$work/list-$1" -cp "$CLASS_PATH" dev.mainstay.cli.Main "$@" > /dev/null; }
run --help
run init -f "$work/cluster.yaml"
run check --file-only -f "$work/cluster.yaml"
run status --playground "${1:-demo}"
run plan --playground "${1:-demo}"
cat "$work"/list-* | sed 's/ id: .*//' | grep -v '^#\|^@cp\|bouncycastle\|^dev/mainstay/' | LC_ALL=C sort -u > packaging/start-classes.txt
wc -l packaging/start-classes.txt
