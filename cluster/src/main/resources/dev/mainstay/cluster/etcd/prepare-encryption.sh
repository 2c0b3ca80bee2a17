# Saves a backup's encryption keys for Secrets, which restore $2 installs together with the data. Standard input: the configuration file.
# Needs: backup-keys files input restore-paths step-lock
take_input "$1"
one_at_a_time
grep -qF -- "--encryption-provider-config=$encryption_config" /etc/kubernetes/manifests/kube-apiserver.yaml ||
  fail backup-needs-encryption "the Secrets in the backup are encrypted, but the API server on this master does not use encryption at rest" 6
mkdir -p -m 700 $restores
(umask 077 && cat "$input" > "$restores/encryption-$2.restored.mainstay-new")
replace_file "$restores/encryption-$2.restored"
