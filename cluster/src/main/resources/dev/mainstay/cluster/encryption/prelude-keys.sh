# Reads the EncryptionConfiguration that Mainstay manages on a master. Each provider is one line of that file. A provider is called
# "identity", or has the name of its only key. That name ends with a digest of the key, so equal names mean equal keys.
# Needs: clients node texts
encryption_directory=/etc/kubernetes/pki/encryption
encryption_file=$encryption_directory/config.yaml
# Every version of the file, named after its SHA-256. The versions show what a running API server has loaded. They also keep the keys that
# older etcd data needs.
encryption_history=$encryption_directory/history
encryption_header='# Managed by Mainstay. Do not edit.
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:'
identity_line='  - identity: {}'

# Prints the provider line for the key with number $1 and value $2.
key_line() { printf '  - secretbox: {keys: [{name: key-%s-%.12s, secret: "%s"}]}\n' "$1" "$(printf %s "$2" | sha256sum)" "$2"; }

# Prints the intact provider lines in the files $@, each after its name. The output is secret. Lines that an earlier call has
# printed into $intact_providers are not verified again.
named_providers() {
  local -A seen=()
  local file text lines line pattern='name: (key-([0-9]+)-[0-9a-f]+), secret: "([^"]*)"'
  for file; do
    if [ "$file" = - ]; then IFS= read -r -d '' text || true; else read_text "$file" || true; fi
    split_lines "$text"
    for line in "${lines[@]}"; do
      if [ -n "${seen[$line]:-}" ]; then
        continue
      elif [ "$line" = "$identity_line" ]; then
        printf '%s\n' "identity $line"
      elif [[ $line =~ $pattern ]] &&
        [[ ${intact_providers:-}$'\n' = *" $line"$'\n'* || $line = "$(key_line "${BASH_REMATCH[2]}" "${BASH_REMATCH[3]}")" ]]; then
        printf '%s\n' "${BASH_REMATCH[1]} $line"
      fi
      seen[$line]=yes
    done
  done
}

# Like named_providers, for all files on this master.
known_providers() {
  local file files=()
  for file in "$encryption_file" "$encryption_history"/*.yaml; do [ ! -f "$file" ] || files+=("$file"); done
  named_providers "${files[@]}"
}

# Prints the names of the providers in file $1, in order. Fails if the file is missing or damaged.
providers_in() {
  local lines line names='' content=$encryption_header
  [ -f "$1" ] || return 1
  split_lines "$(named_providers "$1")"
  for line in "${lines[@]}"; do names+=" ${line%% *}" content+=$'\n'${line#* }; done
  [[ $content = *"$identity_line"* ]] && [ "$(< "$1")" = "$content" ] && echo "${names:1}"
}

# Prints the SHA-256 of the configuration that the API server with process ID $1 has loaded. Fetching its metrics is slow, so the result
# is cached for as long as the process cannot load another file.
loaded_digest() {
  local cache=/run/mainstay/encryption-loaded process cached='' sum='' fields text
  read -ra fields < "/proc/$1/stat" || true
  process=$1-${fields[21]:-}
  read_text "/proc/$1/cmdline" || true
  { read -r cached sum < $cache; } 2> /dev/null || true
  if [ "$cached" != "$process" ] || [[ $text = *encryption-provider-config-automatic-reload* ]]; then
    sum=$(kubectl_here --request-timeout 3s get --raw /metrics 2> /dev/null |
      sed -n 's/^apiserver_encryption_config_controller_last_config_info{.*[{,]hash="sha256:\([0-9a-f]*\)".*/\1/p')
    [ -z "$sum" ] || { mkdir -p /run/mainstay && echo "$process $sum" > $cache; }
  fi
  echo "$sum"
}

# Prints the names of the providers that the running API server uses. Fails if they are unknown.
loaded_providers() {
  local pid sum age text
  pid=$(static_process kube-apiserver)
  [ -n "$pid" ] && read_text "/proc/$pid/cmdline" && [[ $text = *"--encryption-provider-config=$encryption_file"* ]] || return 1
  sum=$(loaded_digest "$pid")
  if [ -z "$sum" ]; then
    # Without the metric, the API server is only known to have loaded a file that is older than its process.
    age=$(ps -o etimes= -p "$pid") && [ $((EPOCHSECONDS - $(stat -c %Z $encryption_file))) -gt $((age + 1)) ] && providers_in $encryption_file
  elif [ "$sum  -" = "$(sha256sum < $encryption_file)" ]; then
    providers_in $encryption_file
  else
    providers_in "$encryption_history/$sum.yaml"
  fi
} 2> /dev/null

# Prints the lines that EncryptionState reads. They contain names, but no keys.
report_encryption() {
  local providers lines line intact_providers=''
  [ -d $encryption_directory ] || return 0
  intact_providers=$(known_providers)
  if providers=$(providers_in $encryption_file); then
    echo "encryption-providers $providers"
  elif grep -qs providers $encryption_file && ! grep -qxF "${encryption_header%%$'\n'*}" $encryption_file; then
    echo "encryption-foreign 1"
  fi
  if providers=$(loaded_providers); then echo "encryption-loaded $providers"; fi
  split_lines "$intact_providers"
  for line in "${lines[@]}"; do [[ $line = identity* ]] || echo "encryption-key ${line%% *}"; done
}
