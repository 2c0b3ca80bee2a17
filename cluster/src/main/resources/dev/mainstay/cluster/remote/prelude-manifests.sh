# Reads static pod manifests.
manifest_images() { sed -n "s/[\"']//g; "'s/^ *\(- \)\{0,1\}image: *//p' "$@" 2> /dev/null || true; }
