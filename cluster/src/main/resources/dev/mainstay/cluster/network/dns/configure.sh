# Changes the settings of CoreDNS. Standard input: the new Corefile, or nothing to keep the current one. $2: a strategic merge patch of the
# Deployment, in which @NOW@ stands for the time. $3: for how many seconds to wait for the new pods.
# Needs: network/dns/corefile input
take_input "$1"
if [ -s "$input" ]; then write_corefile < "$input"; else ensure_new_pods 1; fi
kube_dns patch deployment coredns --field-manager mainstay -p "${2//@NOW@/$(date -u +%FT%T.%NZ)}" > /dev/null
# The verification at the end of the run reports pods that do not become ready.
[ "$3" = 0 ] || kubectl_here -n kube-system rollout status deployment/coredns --timeout "$3s" > /dev/null 2>&1 || true
