#!/usr/bin/env bash
# Runs on a playground master. Creates the objects of a large cluster: 1,000 Nodes with their Leases, and 30,000 endpoints in 300 slices.
# Usage: objects.sh create|renew|delete DOMAIN. "renew" renews each Lease every 30 seconds, for at most 30 minutes.
set -euo pipefail
export KUBECONFIG=/etc/kubernetes/admin.conf
domain=$2 label='"bench":"node-loss"' leases=/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases
work=$(mktemp -d)
kubectl proxy --unix-socket "$work/api" > /dev/null &
trap 'kill $!; rm -r "$work"' EXIT
until [ -S "$work/api" ]; do sleep 0.1; done

# Sends the lines "METHOD PATH BODY". The arguments are those of curl.
send() {
  local method path body type
  while read -r method path body; do
    type=json
    [ "$method" != PATCH ] || type=merge-patch+json
    printf 'next\nunix-socket = %s\nrequest = %s\nurl = "http://localhost%s"\nfail\nsilent\nshow-error\noutput = /dev/null\n' "$work/api" "$method" "$path"
    printf 'header = "Content-Type: application/%s"\ndata = "%s"\n' $type "${body//\"/\\\"}"
  done | tail -n +2 > "$work/requests"
  /usr/local/lib/mainstay/tools/libexec/curl -q --config "$work/requests" "$@"
}
now() { date -u +%FT%T.000000Z; }

# Without the label for their operating system, the Nodes get no pods of DaemonSets.
nodes() {
  local node time
  time=$(now)
  for node in s{0..999}."$domain"; do
    echo "POST $leases {\"metadata\":{\"name\":\"$node\",\"labels\":{$label}},\"spec\":{\"holderIdentity\":\"$node\",\"renewTime\":\"$time\"}}"
    echo "POST /api/v1/nodes {\"metadata\":{\"name\":\"$node\",\"labels\":{$label}},\"spec\":{\"podCIDR\":\"10.244.255.0/24\"}," \
      '"status":{"conditions":[{"type":"Ready","status":"True"}]}}'
  done
}
# No Service has their names, so Kubernetes leaves the slices as they are.
slices() {
  local slice pod endpoints
  for slice in {0..299}; do
    endpoints=
    for pod in {0..99}; do
      endpoints+=",{\"addresses\":[\"10.$((200 + slice / 250)).$((slice % 250)).$((pod + 1))\"],\"conditions\":{\"ready\":true,\"serving\":true},"
      endpoints+="\"nodeName\":\"s$(((slice * 100 + pod) % 1000)).$domain\",\"targetRef\":{\"kind\":\"Pod\",\"namespace\":\"default\","
      endpoints+="\"name\":\"service-$slice-5d4f8b7c9-$pod\",\"uid\":\"3f2b6c1e-9d4a-4c7b-a1e0-$((100000000000 + slice * 100 + pod))\"}}"
    done
    echo "POST /apis/discovery.k8s.io/v1/namespaces/default/endpointslices {\"metadata\":{\"name\":\"service-$slice\",\"labels\":{$label," \
      "\"kubernetes.io/service-name\":\"service-$slice\",\"endpointslice.kubernetes.io/managed-by\":\"endpointslice-controller.k8s.io\"}}," \
      "\"addressType\":\"IPv4\",\"endpoints\":[${endpoints#,}]}"
  done
}

case $1 in
  create)
    slices | send
    # The first Leases must be renewed within 50 seconds.
    nodes | send --parallel --parallel-immediate --parallel-max 16 --no-progress-meter
    ;;
  renew)
    for _ in {1..60}; do
      time=$(now)
      for node in s{0..999}."$domain"; do echo "PATCH $leases/$node {\"spec\":{\"renewTime\":\"$time\"}}"; done | send --rate 34/s || true
    done
    ;;
  delete)
    for path in /api/v1/nodes $leases /apis/discovery.k8s.io/v1/namespaces/default/endpointslices; do
      kubectl delete --raw "$path?labelSelector=bench=node-loss" > /dev/null
    done
    ;;
esac
