# Sourced by benchmarks that run the load generator e2e/load on w1. They define root, out and the function on.

CGO_ENABLED=0 go build -C "$root/e2e/load" -o "$out/load"

# Sends $1 requests per second with the kubeconfig from standard input. Returns once a request has succeeded.
start_load() {
  on w1 'rm -rf /run/load; mkdir -m 700 /run/load; cat > /run/load/kubeconfig'
  on w1 "cat > /run/load/run; chmod 755 /run/load/run; systemd-run -q --collect --unit load /run/load/run -rate $1" < "$out/load"
  on w1 'timeout 60 sh -c "until grep -qsx ok /run/load/tally; do sleep 0.2; done" || { journalctl -n 5 -u load >&2; exit 1; }'
}

# Prints "FAILED of SENT".
stop_load() {
  on w1 'cd /run/load; touch stop; until [ -e done ]; do sleep 0.1; done; grep failed tally | head -n 5 >&2; echo "$(grep -c failed tally) of $(wc -l < tally)"'
}
