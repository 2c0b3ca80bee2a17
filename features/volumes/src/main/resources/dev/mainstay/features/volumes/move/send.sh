# Copies volumes to the target of a move. Standard input: its certificate. $2: its address. $3 is "first" for an empty target, "verify" if
# the target has data of an earlier session, "again" for a further pass, or "last" after the pods have stopped. Then each directory,
# followed by its identity.
#
# rsync skips a file whose size and modification time are unchanged. A program can keep both, but not the change time. Each later pass
# therefore also compares the content of the files whose change time is after the start of the previous pass.
# Needs: input volumes/move/session
take_input "$1"
wait_for_earlier_copy
cp "$input" $session/peer
case $2 in *:*) address="[$2]" ;; *) address=$2 ;; esac
pass=$3
shift 3
export RSYNC_CONNECT_PROG="$tools/bin/socat -b 262144 - 'OPENSSL:$address:$port,connect-timeout=10,$tls'"

# The target keeps its own SELinux labels, because its kernel forbids their removal. It gets these rules only if the pass deletes files.
# Without the second rule, the first one would make rsync copy the attributes that it skips by default.
attributes=(--filter='-x security.selinux' --filter='-x system.*')

# While the pods run, files can vanish (status 24) or shrink (status 23).
copy() {
  local status
  for _ in 1 2 3; do
    status=0
    "$rsync" -aHAXS --numeric-ids --modify-window=-1 --whole-file --no-compress "${attributes[@]}" "$@" \
      "$directory/" "rsync://target/$position/" || status=$?
    [ "$pass" != last ] || break
    case $status in 23) ;; 24) return 0 ;; *) break ;; esac
  done
  return $status
}

touch -d '0.1 seconds ago' $session/started
for ((position = 0; $# > 0; position++)); do
  directory=$1
  [ "$(identify "$directory")" = "$2" ] || fail volume-directory-changed "$directory is missing or was replaced"
  shift 2
  # A write to a mapped page changes no timestamp while that page is dirty.
  [ "$pass" = last ] || sync -f "$directory"
  case $pass in
    first) copy --delete-during ;;
    # Files are deleted first, so that the target needs no room for two copies.
    verify) copy --delete-before --checksum ;;
    *)
      (cd "$directory" && find . -ignore_readdir_race -type f -cnewer $session/previous -print0) > $session/changed &
      copy --delete-before
      if ! wait $!; then
        [ "$pass" != last ] || die "cannot list the changed files"
        # A directory has vanished. The next pass covers this one too.
        touch -r $session/previous $session/started
      fi
      if [ -s $session/changed ]; then
        copy --delete-during --checksum --from0 --files-from $session/changed --ignore-missing-args
      fi
      ;;
  esac
done
mv -f $session/started $session/previous
