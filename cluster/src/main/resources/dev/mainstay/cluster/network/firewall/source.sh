# Prints the address that this host sends from to reach $1.
ip -o route get "$1" | sed -n 's/.* src \([^ ]*\).*/\1/p'
