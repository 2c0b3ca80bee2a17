# Prints the user's own EncryptionConfiguration, which is the file $1, if it exists. The output is secret. Changes nothing.
[ ! -e "$1" ] || cat "$1"
