# Sends queries to this master's API server, also if the host tools are missing or damaged.
# Needs: api/requests clients
# Makes $input a list of GET requests for the paths $@.
queue_gets() {
  [ -d /run/mainstay ] || mkdir -p /run/mainstay
  input=/run/mainstay/requests.$$
  printf 'GET\t%s\tAccept: application/json\t\n' "$@" > $input
}
# Sends the requests in $input in parallel. The response to request N is stored in the file N. If it is complete, the file "results" has a
# line "N STATUS 0". $1: the timeout of each request in seconds.
fetch_responses() {
  configure_curl "$1" files
  : > results
  if [ -s client ]; then
    OPENSSL_CONF=/dev/null "$tools/libexec/curl" -q -sS --parallel --config config > results || [ -s results ] ||
      curl -q -sS --fail-early --config config > results || true
  fi
  [ -s results ] || get_with_kubectl "$1" > results
}
# Like send_requests, but in parallel. A request without a complete response has the status 000. A line of a body that begins with "--"
# gets two more dashes.
send_in_parallel() {
  fetch_responses "$1"
  awk -F '\t' 'FILENAME == "results" { split($0, word, " "); if (!word[3]) status[word[1]] = word[2]; next }
    NF == 4 {
      file = ++count ""
      if (file in status) while ((getline line < file) > 0) print (line ~ /^--/ ? "--" : "") line
      close(file)
      print "--" (file in status ? status[file] : "000")
    }' results "$input"
}
# Stores and reports the responses to plain GET requests as curl does. kubectl needs far more CPU time.
get_with_kubectl() {
  local count=0 method path header
  while IFS=$'\t' read -r method path header _; do
    [ -n "$path" ] || continue
    count=$((count + 1))
    [ "$method" = GET ] && [[ $header != *apidiscovery* ]] || continue
    if kubectl_here --request-timeout "$1s" get --raw "$path" > $count 2> $count.error; then
      echo "$count 200 0"
    else
      case $(< $count.error) in
        *'(NotFound)'*) echo "$count 404 0" ;;
        *'(Forbidden)'*) echo "$count 403 0" ;;
        *) cat $count.error >&2 ;;
      esac
    fi &
    [ $((count % 12)) != 0 ] || wait
  done < "$input"
  wait
}
