#!/usr/bin/env bash
# Prints the changelog section of the tag $1. Fails if that section is missing, or if the POM has another version.
# Run it in the top directory of the checkout.
set -euo pipefail
. "$(dirname "$0")/parts.sh"
tag=${1:?usage: packaging/release-notes.sh vVERSION}
[ "$tag" = "v$(pom_version)" ] || { echo "The tag is $tag, but pom.xml has the version $(pom_version)." >&2; exit 1; }
awk -v version="${tag#v}" '/^## / { inside = $2 == version; next } inside { print; found = 1 } END { exit !found }' CHANGELOG.md ||
  { echo "CHANGELOG.md has no section for ${tag#v}." >&2; exit 1; }
