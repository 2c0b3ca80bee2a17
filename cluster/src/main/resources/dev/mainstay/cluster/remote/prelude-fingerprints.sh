# Identifies files, certificates and keys without printing them. One program computes all digests.
# Needs: texts
digest_kinds=() digest_names=() digest_inputs=()
# Queues the line "$1 SHA256 FILE" for each of the other arguments that is a file.
queue_digests() {
  local file
  for file in "${@:2}"; do [ ! -f "$file" ] || digest_kinds+=("$1") digest_names+=("$file") digest_inputs+=("$file"); done
}
# Queues the line "$1 SHA256 $2" for the text $3 and a line break.
queue_text_digest() {
  local input
  # Bash may write a here-string to a disk, where no key belongs, and which may be full.
  exec {input}< <(printf '%s\n' "$3")
  digest_kinds+=("$1") digest_names+=("$2") digest_inputs+=("/dev/fd/$input")
}
# Prints the queued lines. It needs a subshell of its own if it is to run again.
print_digests() {
  local -A sums=()
  local lines line i
  [ ${#digest_inputs[@]} != 0 ] || return 0
  split_lines "$(sha256sum "${digest_inputs[@]}" 2> /dev/null)"
  for line in "${lines[@]}"; do sums[${line:66}]=${line::64}; done
  for i in "${!digest_inputs[@]}"; do
    line=${sums[${digest_inputs[i]}]:-}
    [ -z "$line" ] || printf '%s %s %s\n' "${digest_kinds[i]}" "$line" "${digest_names[i]}"
  done
}
# Queues "fingerprint SHA256 FILE" for every certificate and key of the node. For a kubeconfig, only the embedded credentials count.
queue_fingerprints() {
  local file text lines line credentials
  for file in /etc/kubernetes/*.conf; do
    read_text "$file" || continue
    split_lines "$text"
    credentials=''
    for line in "${lines[@]}"; do
      [[ ! $line =~ ^\ *(certificate-authority|client-certificate|client-key)-data:\  ]] || credentials+=$'\n'$line
    done
    queue_text_digest fingerprint "$file" "${credentials:1}"
  done
  queue_digests fingerprint {/etc/kubernetes/pki{,/*},/var/lib/kubelet/pki}/*.{crt,key,pub,pem}
}
fingerprints() (
  queue_fingerprints
  print_digests
)
