# Prints the Corefile. Changes nothing.
# Needs: network/dns/corefile
read_corefile
