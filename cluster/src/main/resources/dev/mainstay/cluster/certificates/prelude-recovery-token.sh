# The bootstrap token with which a worker's kubelet requests a new client certificate after the old one has expired. Masters derive it from
# the service account key, so they store nothing. It is valid only while a master has published it.
recovery_token_file=/etc/kubernetes/pki/kubelet-recovery.token
# Prints the token of the node with the full name $1 and the machine ID $2.
recovery_token() {
  local hashed
  hashed=$({ printf 'kubelet recovery\n%s\n%s\n' "$1" "$2"; cat /etc/kubernetes/pki/sa.key; } | sha256sum | sed 's/ .*//; s/../\\x&/g')
  hashed=$(printf %b "$hashed" | base32 -w0)
  hashed=${hashed,,}
  echo "${hashed:0:6}.${hashed:6:16}"
}
