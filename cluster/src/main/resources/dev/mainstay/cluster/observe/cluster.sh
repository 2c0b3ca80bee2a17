# Prints what the API and etcd know about the cluster. Runs on a ready master, and changes nothing.
# Prints "NAME JSON" for each response below that is known, and "object PATH STATUS JSON" for each of the paths $@.
# Needs: api/reads clients failed-reads
set +e
stop_on_failed_reads
[ -d /etc/kubernetes ] || die "this host is not a master"
names=('') paths=()
# Queues a GET request for the path $2, whose response is called $1.
ask() { names+=("$1") paths+=("$2"); }
system=/api/v1/namespaces/kube-system
ask nodes /api/v1/nodes
ask daemonsets /apis/apps/v1/namespaces/kube-system/daemonsets
ask deployments /apis/apps/v1/namespaces/kube-system/deployments
ask network /apis/apps/v1/namespaces/kube-flannel/daemonsets
ask endpoints '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices?labelSelector=kubernetes.io/service-name%3Dkubernetes'
ask policies '/apis/networking.k8s.io/v1/networkpolicies?limit=1'
ask runtimes /apis/node.k8s.io/v1/runtimeclasses
ask description $system/configmaps/mainstay
ask corefile $system/configmaps/coredns
ask dns "$system/pods?labelSelector=k8s-app%3Dkube-dns&fieldSelector=status.phase%21%3DFailed%2Cstatus.phase%21%3DSucceeded"
for path; do ask "$path" "$path"; done
queue_gets "${paths[@]}"
exec 4< <(members=$(etcdctl_here member list --command-timeout 5s -w json 2> /dev/null) && echo "members $members")
# This fails if a member is down, but still reports the others.
exec 5< <(echo "etcd-status $(etcdctl_here endpoint status --cluster --command-timeout 3s -w json 2> /dev/null)")
# The list of Nodes grows with the cluster, and so does /etc/hosts.
mapfile hosts < /etc/hosts
timeout=$((5 + ${#hosts[@]} / 250))
fetch_responses $timeout 2> /dev/null
# An API server that is busy, or has just started, asks for a short wait. The caller repeats the inspection after a longer one.
if [[ $(< "$work.results") = *' 429 '* ]]; then
  delay=$(print_retry_after | sort -k 2n | awk 'END {print $2 ? $2 : 1}')
  if [ "$delay" -le 2 ]; then
    sleep "$delay"
    fetch_responses $timeout 2> /dev/null
  fi
fi
dns=''
while read -r number status error; do
  [ "${error:-0}" = 0 ] || status=000
  name=${names[number]} body=''
  [ "$status" != 200 ] || body=$(< "$work.$number")
  case $name:$status in
    /*:200) echo "object $name $status $body" ;;
    /*) echo "object $name $status" ;;
    *:200 | *:404) echo "$name $body" ;;
  esac
  [ "$name" != dns ] || dns=$body
done < "$work.results"
# The last log line of a crashing CoreDNS pod.
if [[ $dns =~ CrashLoopBackOff ]]; then
  failing=$(kubectl_here --request-timeout 5s -n kube-system get pods -l k8s-app=kube-dns \
    -o 'jsonpath={range .items[*]}{.metadata.name} {.status.containerStatuses[0].state.waiting.reason}{"\n"}{end}' 2> /dev/null |
    awk '$2 == "CrashLoopBackOff" {print $1; exit}')
  [ -z "$failing" ] ||
    echo "dns-trouble $(kubectl_here --request-timeout 5s -n kube-system logs "$failing" --previous --tail 1 2> /dev/null | head -n 1 | cut -c1-3000)"
fi
for output in 4 5; do
  read -r -N 1000000 -u $output body
  printf %s "$body"
done
