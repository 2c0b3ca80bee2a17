# Downloads the artifact with the sha256 $2, the name $3 and $4 bytes into the store. Standard input: its URL, which may have a password.
# Needs: input hosts/delivery/artifacts step-lock
take_input "$1"
one_at_a_time
sha256=$2 name=$3 size=$4
mkdir -p "$store"
rm -f "$store"/*.part
# nine minutes at most: the next run waits for this lock for ten
if command -v curl > /dev/null; then
  get() { sed 's/.*/url = "&"/' "$input" |
    timeout 540 curl -q --config - --fail --silent --show-error --location --globoff --connect-timeout 10 --speed-time 60 --speed-limit 10000; }
elif command -v wget > /dev/null; then
  get() { timeout 540 wget --no-config --no-hsts --input-file - --no-verbose --tries 1 --connect-timeout 10 --read-timeout 60 -O - < "$input"; }
else
  die "this host has neither curl nor wget"
fi
said=$input.said
trap 'rm -f "$input" "$said" "$store"/*.part' EXIT
# whatever the server sends, it takes no more room than the artifact
get 2> "$said" | gzip -dcf 2> /dev/null | head -c "$size" > "$store/$sha256.part" && exits=("${PIPESTATUS[@]}") || not_whole "$name" "$size"
without_user() { sed 's|://[^/]*@|://|g' "$1"; }
if [ "${exits[0]}" != 0 ] && [ "$(stat -c %s "$store/$sha256.part")" != "$size" ]; then
  [ "${exits[0]}" != 124 ] || echo "the download took more than nine minutes" > "$said"
  die "$(without_user "$input"): $(without_user "$said" | grep -v '^http.*:$' | grep -m 1 . || echo "the download was interrupted")"
fi
keep_verified "$sha256" "$(without_user "$input")"
