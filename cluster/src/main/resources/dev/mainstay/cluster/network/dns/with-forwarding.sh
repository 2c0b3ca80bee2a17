# Puts forwarding back into CoreDNS, as kubeadm has it, where dns-without-forwarding.sh took it out.
# Needs: network/dns/corefile
text=$(read_corefile)
! grep -q '^ *forward \. /etc/resolv\.conf' <<< "$text" || exit 0
sed -e 's|^ *prometheus :9153$|&\n    forward . /etc/resolv.conf {\n       max_concurrent 1000\n    }|' -e 's/^ *reload$/    loop\n&/' <<< "$text" | use_corefile
