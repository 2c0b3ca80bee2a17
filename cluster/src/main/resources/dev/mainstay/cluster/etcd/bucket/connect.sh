# Tests the settings of the backup bucket from this master, and installs them only if they work. Standard input: the settings.
# Needs: etcd/bucket files input node step-lock
take_input "$1"
one_at_a_time
umask 077
work=$(mktemp -d /run/mainstay/bucket.XXXXXX)
trap 'rm -rf "$input" "$work"' EXIT
open_bucket "$input" "$work"
probe=${bucket_own}access-test-$(identity node)
echo "Mainstay tests its access with this object. You can delete it." > "$work/probe"
bucket_put "$work/probe" "$probe"
bucket_get "$probe"
bucket_list "$probe" > "$work/listed"
bucket_delete "$probe"
grep -qxF "$probe" "$work/listed" ||
  fail bucket-request-failed "cannot list $bucket_url/$bucket_prefix: the test object that was just uploaded is missing from the listing; the URL must have the form https://SERVER/BUCKET, with an optional prefix at the end"
cat "$input" > $bucket_settings.mainstay-new
replace_file $bucket_settings
# The outcome of the last upload was about other settings. Restarting the timer brings the next run forward.
rm -f $upload_state
systemctl try-restart mainstay-etcd-backup.timer
