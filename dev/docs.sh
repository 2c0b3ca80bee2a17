#!/usr/bin/env bash
# Builds the manual into target/docs/site. Broken links and anchors fail the build. ./check sources this file for its functions.
# To read the site, run: python3 -m http.server -b 127.0.0.1 -d target/docs/site

# Installs the generator into the cache.
find_site_generator() { find_python_tools site-generator dev/docs-requirements.txt; }

# The pages keep the layout of the repository, so the same relative links work in both places.
build_site() {
  local work=target/docs
  rm -rf $work && mkdir -p $work/pages && cp mkdocs.yml $work &&
    cp -r --parents {README,CHANGELOG,CONTRIBUTING,SECURITY,STYLE}.md docs examples bench/README.md bench/*/RESULTS.md $work/pages &&
    (cd $work && "$TOOLS/site-generator/bin/zensical" build --strict)
}

if [ "${BASH_SOURCE[0]}" = "$0" ]; then
  cd "$(dirname "$0")/.." || exit
  . dev/build.sh
  . dev/test-tools.sh
  find_site_generator && build_site
fi
