#!/usr/bin/env bash
# Measures what the four built-in add-ons add to an apply and to an empty plan, on three masters and two workers.
# Usage: bench/addons/run.sh [ROUNDS]; prints the table that bench/addons/RESULTS.md keeps.
set -euo pipefail
rounds=${1:-3} name=addons-bench
. "$(dirname "$0")/../harness.sh"
fresh_playground --masters 3 --workers 2
cp "$file" "$out/without.yaml"
subnet=$(sed -n 's/^  m1: \(.*\.\)[0-9]*$/\1/p' "$file")
for round in $(seq "$rounds"); do
  for _ in 1 2 3; do measure plan-without plan; done
  measure apply-without apply --yes
  echo "addons: {metrics-server: {}, local-storage: {}, load-balancer: {addresses: [${subnet}200]}, ingress: {}}" >> "$file"
  run bundle build --playground $name
  measure apply-with apply --yes
  grep ' changed (' "$out/log" >&2
  for _ in 1 2 3; do measure plan-with plan; done
  [ "$round" != "$rounds" ] || break

  # The next round has to deliver and install everything again.
  cp "$out/without.yaml" "$file"
  run apply --yes --playground $name --remove metrics-server --remove local-storage --remove load-balancer --remove ingress
  run playground exec --name $name m1 -- kubectl --kubeconfig /etc/kubernetes/admin.conf delete crd --all
  for host in m1 m2 m3 w1 w2; do
    run playground exec --name $name $host -- bash -c 'rm -f /usr/local/lib/mainstay/helm
      ctr -n k8s.io images ls | awk "/metrics-server|local-path|busybox|metallb|traefik/ {print \$3}" | sort -u |
        while read -r digest; do ctr -n k8s.io images ls -q "target.digest==$digest" | xargs -r ctr -n k8s.io images rm --sync; done'
  done
done
echo '| Measurement | Median | Worst |'
echo '|---|---|---|'
row apply-with 'an `apply` that adds the four add-ons'
row apply-without 'baseline: an `apply` without add-ons that changes nothing'
row plan-with 'an empty `plan` with the four add-ons'
row plan-without 'baseline: an empty `plan` without add-ons'
