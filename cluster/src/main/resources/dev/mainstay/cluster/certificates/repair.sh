# Replaces damaged certificates, keys and kubeconfigs of this node. Needs no API. Standard input: MODE PATH BASE64 a line: the CA and
# service account files to restore, and the kubeadm configuration. $2: the server of the kubelet's kubeconfig. $3: the cluster's endpoint.
# The other arguments are what to reissue, by the names that "kubeadm certs renew" uses, and kubelet.conf.
# Needs: certificates/admin-clients cross-signing failures files input kubeconfig node proxy step-lock
take_input "$1"
one_at_a_time
kubelet_server=$2 endpoint=$3
shift 3
pki=/etc/kubernetes/pki config=/run/mainstay/repair.yaml log=/var/lib/mainstay/log/repair.log
aside=/var/lib/mainstay/backup/damaged-$(date -u +%Y%m%dT%H%M%SZ)
mkdir -p /var/lib/mainstay/log $pki
mkdir -m 700 -p /var/lib/mainstay/backup "$aside"
cp -a $pki "$aside"
find /etc/kubernetes -maxdepth 1 -name '*.conf' -exec cp -a -t "$aside" {} +
find /var/lib/mainstay/backup -mindepth 1 -maxdepth 1 -name 'damaged-*' | sort | head -n -5 | xargs -r rm -rf
restart=
while read -r mode path data; do
  # Such a file is only copied if it is lost.
  [[ $mode != '?'* ]] || [ ! -s "$path" ] || continue
  mode=${mode#'?'}
  mkdir -p "${path%/*}"
  (umask 077 && base64 -d <<< "$data" > "$path.mainstay-new")
  chmod "$mode" "$path.mainstay-new"
  replace_file "$path"
done < "$input"
has_authority || lay_authority
for name; do
  case $name in
    kubelet.conf)
      (umask 077 && cat > /etc/kubernetes/kubelet.conf.mainstay-new) << EOF
apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: $(base64 -w0 < $pki/ca.crt)
    server: $kubelet_server
  name: default-cluster
contexts:
- context:
    cluster: default-cluster
    user: default-auth
  name: default-context
current-context: default-context
kind: Config
users:
- name: default-auth
  user:
    client-certificate: /var/lib/kubelet/pki/kubelet-client-current.pem
    client-key: /var/lib/kubelet/pki/kubelet-client-current.pem
EOF
      replace_file /etc/kubernetes/kubelet.conf
      ;;
    *.conf)
      # kubeadm keeps a file that exists, and "certs renew" needs the old certificate.
      rm -f "/etc/kubernetes/$name"
      kubeadm init phase kubeconfig "${name%.conf}" --config $config > $log 2>&1 || kubeadm_error $log
      case $name in
        *admin.conf) point_kubeconfig "/etc/kubernetes/$name" "$endpoint" ;;
        *)
          point_kubeconfig "/etc/kubernetes/$name" https://127.0.0.1:6443
          restart="$restart kube-${name%.conf}"
          ;;
      esac
      ;;
    *)
      rm -f "$pki/${name/#etcd-/etcd/}".{crt,key}
      kubeadm init phase certs "$name" --config $config > $log 2>&1 || kubeadm_error $log
      ;;
  esac
done
rm -f $config
attach_cross_certificates $pki
# These components read their kubeconfig once. etcd and the API server reload their certificates.
for component in $restart; do static_containers "$component" | xargs -r crictl stop -t 5 > /dev/null; done
[[ $* != *admin.conf* ]] || update_admin_clients
# A restarted kubelet starts components that crashed without waiting for their back-off.
systemctl reset-failed kubelet.service 2> /dev/null || true
systemctl restart kubelet.service
