# Deletes the record $1 of a rebuild.
# Needs: step-lock
one_at_a_time
rm -f "$1"
sync "${1%/*}"
