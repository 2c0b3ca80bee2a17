# Writes the EncryptionConfiguration that Mainstay manages on a master.
# Needs: files encryption/keys

# Prints the provider line of a new random key with number $1.
new_key_line() {
  local key
  key=$(head -c 32 /dev/urandom | base64)
  [ ${#key} = 44 ] || die "cannot read 32 random bytes from /dev/urandom"
  key_line "$1" "$key"
}

# Atomically writes the text $2 to file $1, which only root can read.
write_private() {
  mkdir -p $encryption_history
  chmod 700 $encryption_directory
  (umask 077 && printf '%s\n' "$2" > "$1.mainstay-new")
  replace_file "$1"
}

# Saves the configuration with the text $1 in the history.
keep_version() { write_private "$encryption_history/$(printf '%s\n' "$1" | sha256sum | cut -c1-64).yaml" "$1"; }

# Makes $1 the provider lines of this master. The API server loads them at its next start.
write_providers() {
  [ ! -s $encryption_file ] || keep_version "$(< $encryption_file)"
  keep_version "$encryption_header"$'\n'"$1"
  write_private $encryption_file "$encryption_header"$'\n'"$1"
}
