# Queries the local proxy.
# Prints the response to the command $1, or nothing if the proxy does not respond within five seconds.
ask_proxy() {
  [ -S /run/mainstay-proxy/admin.sock ] && command -v socat > /dev/null || return 0
  socat -T 5 -t 5 - UNIX-CONNECT:/run/mainstay-proxy/admin.sock,connect-timeout=5 <<< "$1"
}
# Prints the local proxy's view of each backend: "backend BACKEND SERVER STATE SECONDS". SECONDS is the time since the state changed.
print_backends() {
  local fields
  while IFS=, read -ra fields; do
    [[ ${#fields[@]} -le 23 || ${fields[1]} =~ ^(FRONT|BACK)END$ || ${fields[0]} =~ ^(#|nodes$|apiservers$) ]] ||
      echo "backend ${fields[0]} ${fields[1]} ${fields[17]} ${fields[23]}"
  done <<< "$(ask_proxy 'show stat')"
}
