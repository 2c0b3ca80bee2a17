# Prints the provider lines of the keys with the names $@, for another master. The output is secret. Changes nothing.
# Needs: encryption/keys
known=$(known_providers) lines=
for name; do
  lines+=$(grep -m 1 "^$name " <<< "$known")$'\n' || fail host-changed-during-run "this master no longer has the encryption key $name" 75
done
printf %s "$lines" | cut -d' ' -f2-
