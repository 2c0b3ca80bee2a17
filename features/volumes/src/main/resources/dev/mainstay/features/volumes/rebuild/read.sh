# Prints the record $1 of an unfinished rebuild, if there is one. Changes nothing.
[ ! -e "$1" ] || cat "$1"
