# Lists the directories of volumes with their records. $@: more parents to search. Changes nothing.
# Needs: node hosts/volume-parents
shopt -s nullglob
parents=$(volume_parents "$@")
echo "cluster $(identity clusterId)"
while IFS= read -r parent; do
  [ -d "$parent" ] || continue
  space=$(stat -f -c '%a %S %d %c' "$parent")
  short=no
  ! is_short "$parent" || short=yes
  echo "disk $space $short $parent"
  places=("$parent/" "$parent"/.[k]ept/ "$parent"/.[d]eleted/)
  find -L "${places[@]}" -ignore_readdir_race -mindepth 1 -maxdepth 1 -type d ! -name '.*' ! -name '*[[:cntrl:]]*' \
    -exec stat -L -c 'directory %W %Z %n' {} + -empty -printf 'empty %p\n'
  for file in "$parent"/.mainstay/*; do
    while IFS= read -r line; do echo "recorded $parent/${file##*/}"$'\t'"$line"; done < "$file"
  done
done <<< "$parents"
