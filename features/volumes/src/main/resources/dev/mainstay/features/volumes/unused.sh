# Prints "unused" if no container has mounted one of the directories $@. Changes nothing.
# Needs: volumes/transfer
for directory; do [ -z "$(find_mount "$directory")" ] || exit 0; done
echo unused
