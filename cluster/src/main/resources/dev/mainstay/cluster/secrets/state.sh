# Prints the names of this master's encryption providers, and of those that its API server has loaded. Changes nothing.
# Needs: secrets/keys
report_encryption
