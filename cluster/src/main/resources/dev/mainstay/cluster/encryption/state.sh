# Prints the names of this master's encryption providers, and of those that its API server has loaded. Changes nothing.
# Needs: failed-reads encryption/keys
stop_on_failed_reads
report_encryption
