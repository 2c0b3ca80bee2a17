# Sourced after harness.sh by the benchmarks that use the probe.

build_probe() { (cd "$root/bench/probe" && CGO_ENABLED=0 go build -o "$out/probe" .); }

# Starts it with the administrator's certificate of master $1 and returns once requests are answered. $2 and $3: its NODES and
# ENDPOINTS.
begin_probe() {
  on "$1" 'cat /etc/kubernetes/admin.conf' > "$out/admin.conf"
  on w1 'rm -rf /run/probe; mkdir -p /run/probe; cat > /run/probe/run; chmod 755 /run/probe/run' < "$out/probe"
  for part in certificate-authority:ca.crt client-certificate:client.crt client-key:client.key; do
    sed -n "s/^ *${part%:*}-data: //p" "$out/admin.conf" | base64 -d | on w1 "cat > /run/probe/${part#*:}"
  done
  rm -f "$out/fifo"
  mkfifo "$out/fifo"
  mainstay playground exec --name "$name" w1 -- env "PROBE_INTERVAL=${PROBE_INTERVAL:-}" \
    /run/probe/run "https://api.$name.internal:7443" /run/probe "${2:-none=none}" "${3:-none}" \
    < "$out/fifo" > "$out/probe.out" 2> "$out/probe.err" &
  probe=$!
  exec 5> "$out/fifo"
  until grep -q answers "$out/probe.out"; do
    kill -0 $probe 2> /dev/null || { cat "$out/probe.err" >&2; exit 1; }
    sleep 0.1
  done
}

# Ends it; what it counted is in $out/probe.out.
end_probe() {
  echo >&5
  exec 5>&-
  wait "$probe"
}
