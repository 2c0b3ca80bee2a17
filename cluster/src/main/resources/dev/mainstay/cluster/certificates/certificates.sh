# Prints this host's certificates: what lies on disk, what its ports serve, and which authorities' keys are here. No key
# is printed; changes nothing. $1: "served" if the ports are to be asked, or "disk".
# Needs: certificates certificates/damage certificates/keys failed-reads
set +e
stop_on_failed_reads
find_static_processes
# This replaces the prelude's function, which would search again.
static_process() { echo "${static_processes[$1]:-}"; }
report_damage
report_shared_keys
report_stale_components
certificates_here "$1"
