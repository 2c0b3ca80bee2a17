# Prints the content of a backup's .pki file, all of which is secret. With "all" as $1, it includes the keys for a rebuild if it can.
# Needs: backup-keys
emit_encryption_keys $encryption_config
if [ "$1" = all ] && keys=$(emit_rebuild_keys); then echo "$keys"; fi
