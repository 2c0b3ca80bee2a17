# Sends queries to this master's API server, also if the host tools are missing or damaged.
# Needs: api/requests clients
# Makes $input a list of GET requests for the paths $@.
queue_gets() {
  make_request_directory
  input=/run/mainstay/requests/$BASHPID.input
  printf 'GET\t%s\tAccept: application/json\t\n' "$@" > "$input"
}
# Replaces the usual function with one that starts fewer programs, because requests are plain text.
take_input() {
  local text
  make_request_directory
  input=/run/mainstay/requests/$BASHPID.input
  read -r -N 1000000000 text || true
  [ "$(printf %s "$text" | sha256sum)" = "$1  -" ] || fail transfer-incomplete "the input did not arrive completely; nothing was changed" 75
  printf %s "$text" > "$input"
}
# Sends the requests in $input in parallel. The response to request N is stored in the file $work.N. If it is complete, the file
# $work.results has a line "N STATUS 0". $1: the timeout of each request in seconds.
fetch_responses() {
  configure_curl "$1" files
  : > "$work.results"
  if [ -s "$work.client" ]; then
    OPENSSL_CONF=/dev/null "$tools/libexec/curl" -q -sS --parallel --config "$work.config" > "$work.results" || [ -s "$work.results" ] ||
      curl -q -sS --fail-early --config "$work.config" > "$work.results" || true
  fi
  [ -s "$work.results" ] || get_with_kubectl "$1" > "$work.results"
}
# Like send_requests, but in parallel. A request without a complete response has the status 000. A line of a body that begins with "--"
# gets two more dashes.
send_in_parallel() {
  fetch_responses "$1"
  awk -F '\t' -v work="$work" 'FILENAME == work ".results" { split($0, word, " "); if (!word[3]) status[word[1]] = word[2]; next }
    NF == 4 {
      file = work "." ++count
      if (count in status) while ((getline line < file) > 0) print (line ~ /^--/ ? "--" : "") line
      close(file)
      print "--" (count in status ? status[count] : "000")
    }' "$work.results" "$input"
}
# Stores and reports the responses to plain GET requests as curl does. kubectl needs far more CPU time.
get_with_kubectl() {
  local count=0 method path header
  while IFS=$'\t' read -r method path header _; do
    [ -n "$path" ] || continue
    count=$((count + 1))
    [ "$method" = GET ] && [[ $header != *apidiscovery* ]] || continue
    if kubectl_here --request-timeout "$1s" get --raw "$path" > "$work.$count" 2> "$work.$count.error"; then
      echo "$count 200 0"
    else
      case $(< "$work.$count.error") in
        *'(NotFound)'*) echo "$count 404 0" ;;
        *'(Forbidden)'*) echo "$count 403 0" ;;
        *) cat "$work.$count.error" >&2 ;;
      esac
    fi &
    [ $((count % 12)) != 0 ] || wait
  done < "$input"
  wait
}
