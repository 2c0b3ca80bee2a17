# Downloads artifacts from upstream into the store. $2: "file", or "archive" for a compressed tar archive that contains them.
# The other arguments are SHA256:SIZE for each artifact.
# Standard input: the pieces of the download, each "literal BASE64" or "remote URL [AUTHORIZATION]".
# Needs: input hosts/delivery/artifacts step-lock
take_input "$1"
one_at_a_time
command -v curl > /dev/null || die "curl is not installed on this host"
mkdir -p "$store"
trap 'rm -f "$input" "$store"/*.part' EXIT
export store wanted=${*:3}
# The next run waits ten minutes for the lock.
deadline=$((SECONDS + 540))

print_pieces() {
  local kind value authorization
  while read -r kind value authorization; do
    case $kind in
      literal) base64 -d <<< "$value" ;;
      # curl does not send this header to another server after a redirect.
      remote)
        curl -q -fsSgL --proto-redir "=https,${value%%:*}" --connect-timeout 10 --speed-time 30 --speed-limit 10000 \
          --max-time $((deadline > SECONDS ? deadline - SECONDS : 1)) \
          -H @<(echo "Authorization:${authorization:+ $authorization}") "$value"
        ;;
    esac || return
  done < "$input"
}
# tar runs this for each file. The archive is not verified yet, so its names never reach the file system.
keep_member() {
  local sha256
  [[ " $wanted " = *":$TAR_SIZE "* ]] || exec cat > /dev/null
  cat > "$store/member.part" && sha256=$(digest < "$store/member.part") || return
  [[ " $wanted " != *" $sha256:$TAR_SIZE "* ]] || mv "$store/member.part" "$store/$sha256"
}

needed=0
for artifact in "${@:3}"; do needed=$((needed + ${artifact#*:})); done
need_room "the download" $needed

set -o pipefail
if [ "$2" = file ]; then
  print_pieces | head -c "${3#*:}" > "$store/${3%:*}.part"
  keep_verified "${3%:*}" "the download"
else
  print_pieces | program="$(declare -f digest keep_member); keep_member" tar -xzf - --to-command 'bash -c "$program"'
  for artifact in "${@:3}"; do [ -f "$store/${artifact%:*}" ] || die "the archive has no file with the SHA-256 ${artifact%:*}" 65; done
fi
