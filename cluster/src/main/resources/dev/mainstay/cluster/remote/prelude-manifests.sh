# Reads static pod manifests.
manifest_images() { sed -n 's/^ *\(- \)\{0,1\}image: *//p' "$@" 2> /dev/null | tr -d "\"'" || true; }
