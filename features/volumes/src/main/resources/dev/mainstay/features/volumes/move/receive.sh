# Starts a session on the target of a move, and prints its certificate. Standard input: that of the source. $2: this host's address. Then
# the directories to receive, which the source knows by their positions.
# Needs: input volumes/move/session
take_input "$1"
open_session
[ -z "$(ss -Hltn "sport = :$port")" ] || die "another process is listening on TCP port $port"
cp "$input" $session/peer
case $2 in *:*) listen=pf=ip6 ;; *) listen=pf=ip4 ;; esac
printf '%s\n' 'uid = 0' 'gid = 0' 'use chroot = yes' 'numeric ids = yes' 'munge symlinks = no' 'read only = no' 'write only = yes' \
  'reverse lookup = no' 'log file = /dev/null' > $session/rsyncd.conf
position=0
for directory in "${@:3}"; do
  mkdir -p "$directory"
  printf '[%s]\npath = %s\n' $((position++)) "$directory" >> $session/rsyncd.conf
done
keep_session "$tools/bin/socat" -b 262144 "OPENSSL-LISTEN:$port,$listen,reuseaddr,fork,max-children=8,$tls" \
  "EXEC:$rsync --daemon --config=$session/rsyncd.conf"
for _ in {1..200}; do
  [ -z "$(ss -Hltn "sport = :$port")" ] || exit 0
  sleep 0.02
done
die "the receiver did not start listening on TCP port $port"
