# Makes a provisioned master's proxy point to itself. Standard input: its haproxy.cfg. $2: its address.
# Needs: api/readiness failures files input kubelet-record proxy step-lock
take_input "$1"
one_at_a_time
has_authority || lay_authority
check_proxy_config "$input"
take_proxy_config
tries=0
until is_api_ready /etc/kubernetes/admin.conf; do
  tries=$((tries + 1))
  [ $tries -lt 120 ] || die "$(failed_component; echo "the API server does not respond through this master's local proxy")"
  sleep 0.25
done
remember_what_kubelet_reads
remember address "$2"
remember stage provisioned
