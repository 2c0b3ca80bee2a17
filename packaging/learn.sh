#!/usr/bin/env bash
# Records in packaging/start-classes.txt the classes and lambdas that short commands and `status` load. Outdated lines only cost speed.
# It omits Mainstay's classes, which dev/class-cache.sh adds, and Bouncy Castle, whose signed jars the JDK cannot archive.
set -euo pipefail
here=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
cd "$here"
. dev/jdk.sh
. dev/java.sh
find_jdk
./mainstay --version
[ -d ssh/target/test-classes ] || { echo "learn.sh: run ./check unit ssh first" >&2; exit 1; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
jvm status
class_path "$here/cli/target"
run() { "${JVM[@]}" -Xshare:off -XX:DumpLoadedClassList="$work/list-$1" -cp "$CLASS_PATH" dev.mainstay.cli.Main "${@:2}" > /dev/null; }
run help --help
run init init -f "$work/cluster.yaml"
run check check --file-only -f "$work/cluster.yaml"
mkdir "$work/hosts"
"$JAVA_HOME/bin/java" -cp "$CLASS_PATH:ssh/target/test-classes" dev.mainstay.ssh.mina.Rehearsal "$work/hosts" packaging/simulated-host.sh \
  "${JVM[@]}" -Xshare:off -XX:DumpLoadedClassList="$work/list-status" -cp "$CLASS_PATH" \
  dev.mainstay.cli.Main status --accept-new-host-keys -f "$work/hosts/cluster.yaml" > /dev/null
cat "$work"/list-* | sed 's/ id: .*//' | grep -v '^#\|^@cp\|bouncycastle\|^dev/mainstay/' | LC_ALL=C sort -u > packaging/start-classes.txt
wc -l packaging/start-classes.txt
