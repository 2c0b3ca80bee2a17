# Receives large files from standard input.
# Writes the next $1 bytes of standard input to file $2. Fails if the input ends early, or if a chunk takes more than five minutes. A chunk
# is 4 MiB, and grows up to 64 MiB while chunks arrive within seconds. The timeout keeps a suspended control machine from blocking other
# runs, which wait ten minutes for this host.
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
