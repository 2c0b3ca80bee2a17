# Generates the encryption key with number $1 and prints its name. The key is only saved; no API server uses it yet.
# Needs: encryption/write step-lock
one_at_a_time
line=$(new_key_line "$1")
keep_version "$encryption_header"$'\n'"$line"
named_providers - <<< "$line" | cut -d' ' -f1
