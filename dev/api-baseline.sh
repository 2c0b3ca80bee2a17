#!/usr/bin/env bash
# Records the classes and members that docs/library.md and its example name, for LibraryApiTest. Run it at a release, after ./check.
# $1: another checkout to record, in which ./mainstay has been built.
set -eu
here=$(cd "$(dirname "$(readlink -f "$0")")/.." && pwd)
release=${1:-$here}
. "$here/dev/jdk.sh"
find_jdk
[ $# -gt 0 ] || "$here/mainstay" --version
"$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -cp "$release/cli/target/lib/*" "$here/operations/src/test/java/dev/mainstay/operations/ApiBaseline.java" \
  "$release/docs/library.md" "$here/operations/api-baseline.txt"
