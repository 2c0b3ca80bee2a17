# Takes forwarding out of CoreDNS, which ends at once where its host knows no nameserver.
# Needs: network/dns/corefile
read_corefile | sed -e '\|^ *forward \. /etc/resolv\.conf *{|,/}/d' -e '\|^ *forward \. /etc/resolv\.conf *$|d' -e '/^ *loop$/d' | use_corefile
