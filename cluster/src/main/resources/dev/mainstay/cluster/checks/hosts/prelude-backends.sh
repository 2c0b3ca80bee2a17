# Queries the local proxy.
# Prints the response to the command $1, or nothing if the proxy does not respond within five seconds.
ask_proxy() {
  [ -S /run/mainstay-proxy/admin.sock ] && command -v socat > /dev/null || return 0
  socat -T 5 -t 5 - UNIX-CONNECT:/run/mainstay-proxy/admin.sock,connect-timeout=5 <<< "$1"
}
# Prints the local proxy's view of each backend: "backend BACKEND SERVER STATE SECONDS". SECONDS is the time since the state changed.
# $1, if it is given: the response to "show stat".
print_backends() {
  local - IFS=$'\n' line
  set -f
  for line in ${1-$(ask_proxy 'show stat')}; do
    IFS=,
    # shellcheck disable=SC2086  # fields
    set -- $line
    [[ $# -le 23 || $2 = @(FRONT|BACK)END || $1 = @(#*|nodes|apiservers) ]] || echo "backend $1 $2 ${18} ${24}"
  done
}
