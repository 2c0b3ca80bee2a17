# For scripts that change the record on the Lease of the Node $node once, and also work without the node controller.
# Needs: api/requests
prefix=failover.mainstay.dev
leases=/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases
request_timeout=10
node=''
# Prints a request for send_all. Arguments: the method, the path, and optionally the media subtype and the body.
format_request() { printf '%s\t%s\tContent-Type: application/%s\t%s\n' "$1" "$2" "${3:-json}" "${4:-}"; }
# Sends the requests in $1, and prints the responses as send_requests does.
send_all() (
  [ -n "$1" ] || exit 0
  [ -d /run/mainstay ] || mkdir -p /run/mainstay
  input=/run/mainstay/failover.$BASHPID
  echo "$1" > "$input"
  send_requests $request_timeout 2> /dev/null
)
# Sends one request, and sets $response and $http_status. It has the arguments of format_request.
call_api() {
  response=$(send_all "$(format_request "$@")") || response=--000
  http_status=${response: -3}
  [[ $http_status = 2* ]]
}
# Sets the variable $1 to the first string called $2 in $response. A node can write to its Lease, so the value must match $3.
json_string() {
  local pattern="\"$2\":\"(${3:-[0-9A-Za-z:.-]*})\""
  if [[ $response =~ $pattern ]]; then printf -v "$1" %s "${BASH_REMATCH[1]}"; else printf -v "$1" %s ''; fi
}
version='' renewed='' state='' verdict='' no_fence_until=''
is_verdict() { [[ $1 = @(dead|shutdown|fenced|fence-failed) ]]; }
parse_lease() {
  json_string version resourceVersion
  json_string renewed renewTime
  json_string state $prefix/state
  json_string verdict $prefix/verdict
  json_string no_fence_until $prefix/no-fence-until '[1-9][0-9]{9}'
}
read_lease() { call_api GET "$leases/$node" && parse_lease; }
# Sets the state $1, which may be empty, and the annotations "KEY=VALUE" that follow. An empty value removes its key. Fails if the Lease
# has changed since it was read.
update_lease() {
  local pair annotations='' patch
  for pair in "${@:2}"; do annotations+=",\"${pair%%=*}\":\"${pair#*=}\""; done
  patch="{\"metadata\":{\"resourceVersion\":\"$version\",\"labels\":{\"$prefix/state\":\"$1\"},\"annotations\":{${annotations#,}}}}"
  call_api PATCH "$leases/$node" merge-patch+json "${patch//\"\"/null}" && parse_lease
}
