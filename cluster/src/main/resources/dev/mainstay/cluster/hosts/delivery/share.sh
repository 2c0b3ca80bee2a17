# Lets other hosts get what came here over a slow line, for an hour at most. Standard input: the word that they must say first.
# $2: this host's address.
# Needs: input hosts/delivery/artifacts
take_input "$1"
[ -d $shared ] || die "this host has no artifacts to share"
if is_sharing; then
  # in one instant: others may be asking
  mv -f "$input" $shared/word.new
  mv -f $shared/word.new $shared/word
  exit 0
fi
[ -z "$(ss -Hltn "sport = :$shared_port")" ] || die "another process is listening on TCP port $shared_port"
chmod 700 $shared
cp "$input" $shared/word
# one connection: a line WORD SHA256 comes, and the artifact goes as take_artifact has it
cat > $shared/answer.sh <<'EOF'
cd "${0%/*}" || exit
read -r -t 20 word sha256 || exit
[ "$word" = "$(< word)" ] || exit
case $sha256 in '' | *[!0-9a-f]*) exit ;; esac
if [ -e "$sha256.gz" ]; then form=gzip file=$sha256.gz; else form=plain file=$sha256; fi
size=$(stat -c %s "$file") || exit
echo "$form $size"
exec cat "$file"
EOF
case ${2:-} in *:*) listen=TCP6-LISTEN ;; *) listen=TCP-LISTEN ;; esac
systemd-run --quiet --collect --unit mainstay-share --property RuntimeMaxSec=1h --property "ExecStopPost=/bin/rm -rf $shared" \
  "$(command -v socat)" "$listen:$shared_port,reuseaddr,fork,max-children=64" "EXEC:/bin/bash $shared/answer.sh,nofork"
for _ in {1..100}; do
  [ -z "$(ss -Hltn "sport = :$shared_port")" ] || exit 0
  sleep 0.05
done
die "the artifact server did not start listening on TCP port $shared_port"
