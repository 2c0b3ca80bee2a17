# Identifies the node's certificates and keys without printing them.
embedded_credentials() {
  local line pattern='^ *(certificate-authority|client-certificate|client-key)-data: '
  while IFS= read -r line || [ -n "$line" ]; do [[ ! $line =~ $pattern ]] || printf '%s\n' "$line"; done
}
# Prints "fingerprint SHA256 FILE" for every certificate and key of the node. For a kubeconfig, only the embedded credentials are hashed.
fingerprints() {
  local file files=() parts=() part sum
  for file in /etc/kubernetes/*.conf; do
    [ -f "$file" ] || continue
    exec {part}< <(embedded_credentials < "$file")
    files+=("$file") parts+=("/dev/fd/$part")
  done
  if [ ${#files[@]} != 0 ]; then
    while read -r sum part; do
      echo "fingerprint $sum ${files[0]}"
      files=("${files[@]:1}")
    done < <(sha256sum "${parts[@]}")
    for part in "${parts[@]}"; do
      part=${part##*/}
      exec {part}<&-
    done
  fi
  find /etc/kubernetes/pki /var/lib/kubelet/pki \( -name '*.crt' -o -name '*.key' -o -name '*.pub' -o -name '*.pem' \) -exec sha256sum {} + 2> /dev/null |
    sed 's/^\([0-9a-f]*\)  /fingerprint \1 /'
}
