# Prints this host's certificates: what lies on disk, what its ports serve, and which authorities' keys are here. No key
# is printed; changes nothing. $1: "served" if the ports are to be asked, or "disk".
# Needs: certificates certificates/damage certificates/keys failed-reads
set +e
stop_on_failed_reads
use_static_processes
report_damage
queue_shared_keys
print_digests
report_stale_components
certificates_here "$1"
echo end
