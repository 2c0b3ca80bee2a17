# Measures for how long no packet has arrived from each node. The kernel keeps the record, so it needs no process on either side.
# Needs: failover/proxy-view
recorded='' recording_since=0
stop_recording() { nft delete table inet mainstay-node-failover 2> /dev/null || true; }
# Sets $now to the milliseconds since the boot, which a change of the clock does not affect.
read_uptime() {
  read -r now _ < /proc/uptime
  now=$((10#${now/./}0))
}
# Starts to record the packets from the comma-separated addresses $1, unless it already does.
record_packets() {
  [ "$1" != "$recorded" ] || return 0
  local family type=ipv4_addr
  family=$(family_of "$1")
  [ "$family" = ip ] || type=ipv6_addr
  stop_recording
  nft -f - <<< "table inet mainstay-node-failover {
    set nodes { type $type; elements = { $1 }; }
    set heard { type $type; flags dynamic, timeout; timeout 1d; size 65535; }
    chain prerouting { type filter hook prerouting priority -310; $family saddr @nodes update @heard { $family saddr }; }
  }" || die "cannot create the nftables rules"
  read_uptime
  recorded=$1 recording_since=$now
}
# Appends the silence in milliseconds to each of the lines "NAME ADDRESS PROBE" in $1. Fails if the record is lost.
# A node that was never heard may still be booting after a power failure, so its PROBE becomes "unknown".
with_silence() {
  local heard
  heard=$(nft list set inet mainstay-node-failover heard 2> /dev/null) || return
  awk -v never=$((now - recording_since)) '
    BEGIN {unit["ms"] = 1; unit["s"] = 1000; unit["m"] = 60000; unit["h"] = 3600000; unit["d"] = 86400000}
    $0 == "--" {listed = 1; next}
    listed && !($2 in left) {$3 = "unknown"}
    listed {printf "%s %.0f\n", $0, ($2 in left) ? unit["d"] - left[$2] : never; next}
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
