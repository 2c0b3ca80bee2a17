# Prints the Corefile. Changes nothing.
# Needs: addons/corefile
read_corefile
