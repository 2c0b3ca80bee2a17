# Sets this master's encryption providers, and prints "changed" if they were different. Standard input: the provider lines of the keys.
# The arguments after $1 are the names of the providers, in order.
# Needs: input encryption/write step-lock
take_input "$1"
one_at_a_time
shift
[ "$(providers_in $encryption_file)" != "$*" ] || exit 0
received=$(named_providers "$input"; echo "identity $identity_line") lines=
for name; do
  line=$(grep -m 1 "^$name " <<< "$received") || fail transfer-incomplete "the encryption key $name did not arrive; nothing was changed" 75
  lines+=${line#* }$'\n'
done
write_providers "${lines%$'\n'}"
echo changed
