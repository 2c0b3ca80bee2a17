# Runs the queries that arrive on standard input, each in a shell of its own and in parallel. QuerySession describes the protocol.
# $1: the directory for the scripts. Its parent must exist, so a host that is not a node keeps no files.
LC_ALL=C scripts=$1
# The startup files of the account have run already, and they may print a greeting.
unset BASH_ENV
[ -d "$scripts" ] || mkdir -m 700 "$scripts" || exit
[ -O "$scripts" ] && [ -w "$scripts" ] || exit
# The pipe on descriptor 4 holds one byte while nobody is sending.
exec 3>&1 4<> <(:) || exit
echo >&4
send() {
  # Without a reader, the byte must still be returned.
  trap : PIPE
  read -r -t 600 -N 1 -u 4 || exit
  printf '%s %s %s\n%s' "$1" "$2" ${#3} "$3" >&3
  echo >&4
}
# shellcheck disable=SC2016  # The other shell expands this.
run='LC_ALL=C read -r -N "$1" a && a+=$(< "$2") || exit 125; eval "unset a; $a"'
known=("$scripts"/*)
send 0 scripts "${known[*]##*/}"
while read -r id digest script_bytes argument_bytes input_bytes; do
  send "$id" started ''
  if [ "$script_bytes" != 0 ]; then
    read -r -N "$script_bytes" text && printf %s "$text" > "$scripts/.$$" && mv -f "$scripts/.$$" "$scripts/$digest" || exit
  fi
  read -r -N $((argument_bytes + input_bytes)) text || exit
  {
    errors=$(
      exec 2>&1
      output=$(printf %s "$text" | bash --norc -c "$run" mainstay "$argument_bytes" "$scripts/$digest" 3>&- 4>&-; echo -n " $?") || exit
      send "$id" output "$output"
      echo -n .
    )
    send "$id" errors "${errors%.}"
  } &
done
