# Says whether one of CoreDNS's pods could move to another node, or need not.
# Needs: network/dns/dns
are=$(dns_pods)
# while no node is ready it cannot be said where they will be
if [ -z "$are" ] || grep -q '^- ' <<< "$are"; then die "some CoreDNS pods are not scheduled yet; they need a node whose pod network has started" 75; fi
all_on_one "$are" || exit 0
ensure_new_pods 75
another_could "${are%% *}" || die "no node other than ${are%% *} is schedulable yet" 75
