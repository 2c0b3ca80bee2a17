# Prints the local proxy's view of each backend: "backend BACKEND SERVER STATE SECONDS". SECONDS is the time since the state changed.
print_backends() {
  [ -S /run/mainstay-proxy/admin.sock ] && command -v socat > /dev/null || return 0
  echo 'show stat' | timeout 5 socat -t 5 - UNIX-CONNECT:/run/mainstay-proxy/admin.sock |
    awk -F, '$2 != "FRONTEND" && $2 != "BACKEND" && $1 !~ /^(#|nodes$|apiservers$)/ && NF > 23 {print "backend " $1 " " $2 " " $18 " " $24}'
}
