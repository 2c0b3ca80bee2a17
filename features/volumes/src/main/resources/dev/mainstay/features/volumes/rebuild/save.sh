# Writes the record of an unfinished rebuild, which is on standard input, to $2.
# Needs: input step-lock
take_input "$1"
one_at_a_time
mkdir -p "${2%/*}"
install -m 600 "$input" "$2.new"
sync "$2.new"
mv -f "$2.new" "$2"
sync "${2%/*}"
