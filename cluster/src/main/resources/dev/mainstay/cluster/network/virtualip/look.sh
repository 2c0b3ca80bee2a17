# Reports on the virtual IP $1, one KEY VALUE a line. $2: this master's own address. Changes nothing.
# Needs: failed-reads
stop_on_failed_reads
[ ! -f /etc/mainstay/virtual-ip.conf ] || sed -n 's/^address=/configured /p' /etc/mainstay/virtual-ip.conf
# A new host may get ip only with the host tools.
command -v ip > /dev/null || exit 0
echo "inspected 1"
held=$(ip -o address show to "$1")
[ -z "$held" ] || echo "holds 1"
ip -o address show to "$2" | awk '{print "own " $4}'
ip -o route get "$1" 2> /dev/null | awk '!/ via / {print "on-link 1"; exit}'
