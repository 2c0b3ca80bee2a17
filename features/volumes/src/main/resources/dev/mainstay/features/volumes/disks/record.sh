# Adds to the records of directories. $@: each directory, followed by its new lines.
# Needs: hosts/volume-records
while [ $# != 0 ]; do
  remember_parent "${1%/*}"
  add_to_record "$1" "$2" "cluster $(identity clusterId)"
  shift 2
done
