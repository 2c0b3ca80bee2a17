# Prints the user's own EncryptionConfiguration, which is the file $1. The output is secret. Changes nothing.
cat "$1"
