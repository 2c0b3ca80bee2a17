# Prints the backup file $1, which is secret. With "optional" as $2, prints nothing if the file does not exist.
[ -e "$1" ] || [ "${2:-}" != optional ] || exit 0
cat "$1"
