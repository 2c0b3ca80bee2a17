# Downloads the artifact with the sha256 $2, the name $3 and $4 bytes into the store. Standard input: its URL, which may have a password.
# Needs: provision/artifacts
take_input "$1"
one_at_a_time
sha256=$2 name=$3 size=$4
mkdir -p "$store"
rm -f "$store"/*.part
if command -v curl > /dev/null; then
  get() { sed 's/.*/url = "&"/' "$input" | curl -q --config - --fail --silent --show-error --location --globoff --connect-timeout 10 --speed-time 60; }
elif command -v wget > /dev/null; then
  get() { wget --no-config --no-hsts --input-file - --no-verbose --tries 1 --connect-timeout 10 --read-timeout 60 -O - < "$input"; }
else
  die "this host has neither curl nor wget"
fi
said=$input.said
trap 'rm -f "$input" "$said" "$store"/*.part' EXIT
# whatever the server sends, it takes no more room than the artifact
get 2> "$said" | gzip -dcf 2> /dev/null | head -c "$size" > "$store/$sha256.part" && exits=("${PIPESTATUS[@]}") || not_whole "$name" "$size"
if [ "${exits[0]}" != 0 ] && [ "$(stat -c %s "$store/$sha256.part")" != "$size" ]; then
  die "$({ cat "$input"; echo :; grep -m 1 -E '^(curl|wget): |ERROR|[Ff]ailed' "$said" || echo "the download broke off"; } | sed 's|://[^/]*@|://|' | paste -sd ' ')"
fi
keep_verified "$sha256" "$name"
