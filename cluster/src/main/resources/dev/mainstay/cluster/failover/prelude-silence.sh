# Measures for how long no packet has arrived from each node. The kernel keeps the record, so it needs no process on either side.
# Needs: failover/proxy-view
recorded=''
# Records the packets from the comma-separated addresses $1. The record outlasts this service, but not a reload of the firewall.
record_packets() {
  local table='inet mainstay-node-failover' family type=ipv4_addr
  [ "$1" != "$recorded" ] || ! nft -t list chain $table prerouting > /dev/null 2>&1 || return 0
  family=$(family_of "$1")
  [ "$family" = ip ] || type=ipv6_addr
  nft -f - <<< "table $table {
    set nodes { type $type; }
    set heard { type $type; flags dynamic, timeout; timeout 1d; size 65535; }
    chain prerouting { type filter hook prerouting priority -310; }
  }
  flush set $table nodes; add element $table nodes { $1 }
  flush chain $table prerouting; add rule $table prerouting $family saddr @nodes update @heard { $family saddr }" || die "cannot create the nftables rules"
  recorded=$1
}
# Appends the silence in milliseconds to each of the lines "NAME ADDRESS PROBE" in $1. Fails if the record is lost.
# A node that was not heard for a day may still be booting after a power failure, so its PROBE becomes "unknown".
with_silence() {
  local heard
  heard=$(nft list set inet mainstay-node-failover heard 2> /dev/null) || return
  awk '
    BEGIN {unit["ms"] = 1; unit["s"] = 1000; unit["m"] = 60000; unit["h"] = 3600000; unit["d"] = 86400000}
    $0 == "--" {listed = 1; next}
    listed && !($2 in left) {$3 = "unknown"}
    listed {printf "%s %.0f\n", $0, unit["d"] - left[$2]; next}
    {
      for (i = 1; i < NF; i++) {
        if ($i ~ /[.:]/) address = $i
        if ($i != "expires") continue
        for (rest = $(i + 1); match(rest, /[a-z]+/); rest = substr(rest, RSTART + RLENGTH)) {
          left[address] += substr(rest, 1, RSTART - 1) * unit[substr(rest, RSTART, RLENGTH)]
        }
      }
    }' <<< "$heard"$'\n--\n'"$1"
}
# Prints the round trip to the address $1 in milliseconds, as the kernel has measured it on open or earlier connections.
round_trip_to() {
  { ss -Htin "dst [$1]"; ip tcp_metrics show "$1"; } 2> /dev/null | awk '
    function note(time) {if (!count++ || time < best) best = time}
    {for (i = 1; i <= NF; i++) if ($i ~ /^minrtt:/) note(substr($i, 8) + 0); else if ($i == "rtt") note($(i + 1) / 1000)}
    END {printf "%d\n", best}'
}
