# Receives large files from standard input.
# Takes the next $1 bytes of standard input into file $2. Fails where fewer come, or less than 4 MiB in five minutes (64 MiB
# where that much came in seconds before): a control machine that sleeps must not keep this host from others, who wait for ten.
take_bytes() {
  local taken=0 piece=4194304 next began
  : > "$2"
  while [ $taken -lt "$1" ]; do
    next=$(($1 - taken < piece ? $1 - taken : piece))
    began=$SECONDS
    timeout 300 dd bs=128K iflag=fullblock,count_bytes count=$next status=none >> "$2" || return 1
    taken=$((taken + next))
    [ "$(stat -c %s "$2")" = $taken ] || return 1
    if [ $((SECONDS - began)) -gt 1 ]; then piece=4194304; elif [ $piece -lt 67108864 ]; then piece=$((piece * 2)); fi
  done
}
