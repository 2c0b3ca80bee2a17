# Turns a script sandbox into the master m1 with real certificates. kubeadm is a fake that reissues them with openssl.
mkdir -p /etc/kubernetes/{pki/etcd,manifests} /var/lib/mainstay /var/lib/kubelet/pki /run/ca /run/mainstay
echo '{"cluster":"demo","node":"m1","role":"master"}' > /etc/mainstay/node.json
echo provisioned > /etc/mainstay/stage
printf '%s\n' '127.0.0.1 localhost' '# BEGIN mainstay demo generation 1' '127.0.0.1 api.demo.internal' '10.77.0.11 m1.demo.internal m1' \
  '127.0.0.12 m2.demo.internal m2' '10.77.0.21 w1.demo.internal w1' '# END mainstay demo' | tee /var/lib/mainstay/hosts > /etc/hosts
echo '    - --name=m1.demo.internal' > /etc/kubernetes/manifests/etcd.yaml
echo '    - --advertise-address=10.77.0.11' > /etc/kubernetes/manifests/kube-apiserver.yaml
touch /run/ca/index
cat > /run/ca/config << 'END'
[req]
distinguished_name = subject
[subject]
organizationName = optional
commonName = supplied
[ca]
default_ca = issuer
[issuer]
database = /run/ca/index
rand_serial = yes
serial = /run/ca/serial
new_certs_dir = /run/ca
unique_subject = no
default_md = sha256
policy = subject
copy_extensions = copy
END
# request KEY SUBJECT EXTENSION: prints a request for a new key.
cat > /usr/local/bin/request << 'END'
#!/bin/bash
openssl req -config /run/ca/config -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$1" -subj "$2" -addext "$3" 2> /dev/null
END
# issue FILE CA FROM UNTIL [EXTENSION]: writes FILE.crt and FILE.key under pki. FROM and UNTIL are relative dates.
cat > /usr/local/bin/issue << 'END'
#!/bin/bash
cd /etc/kubernetes/pki || exit
signer=(-cert "$2.crt")
[ "$1" != "$2" ] || signer=(-selfsign)
request "$1.key" "/CN=${1/\//-}" "${5:-subjectAltName=DNS:m1.demo.internal,DNS:k8s.example.com,IP:203.0.113.10}" > /run/ca/request
openssl ca -batch -notext -config /run/ca/config -in /run/ca/request "${signer[@]}" -keyfile "$2.key" -out "$1.crt" \
  -startdate "$(date -u -d "$3" +%Y%m%d%H%M%SZ)" -enddate "$(date -u -d "$4" +%Y%m%d%H%M%SZ)" 2> /dev/null
END
# A test puts its own commands for kubeadm in /run/kubeadm.
cat > /usr/local/bin/kubeadm << 'END'
#!/bin/bash
[ "$1" != version ] || { echo v1.36.3; exit; }
echo "kubeadm $1 $2 $3" >> /run/calls
if [ -e /run/kubeadm ]; then bash /run/kubeadm; else issue apiserver ca '-5 minutes' '365 days'; fi
END
cat > /usr/local/bin/etcdctl << 'END'
#!/bin/bash
case " $* " in
  *' lock '*) echo "etcdctl lock" >> /run/calls; [ ! -e /run/no-quorum ] && echo key && exec sleep 40 ;;
  *' member list '*) printf '"ClientURL" : "https://%s.demo.internal:2379"\n' m1 m2 ;;
  *' endpoint status '*) cat /run/etcd-status ;;
  *' defrag '*) echo "etcdctl defrag" >> /run/calls ;;
esac
END
# The ports present what is on disk.
cat > /usr/local/bin/openssl << 'END'
#!/bin/bash
[ "$1" = s_client ] || exec /usr/bin/openssl "$@"
case $3 in *:6443) cat /etc/kubernetes/pki/apiserver.crt ;; *) cat /etc/kubernetes/pki/etcd/server.crt ;; esac
END
printf '#!/bin/bash\necho ok\n' > /usr/local/bin/kubectl
chmod 755 /usr/local/bin/{request,issue,openssl}
for ca in ca etcd/ca front-proxy-ca; do issue $ca $ca '-400 days' '3000 days' basicConstraints=critical,CA:TRUE; done
issue apiserver ca '-5 minutes' '365 days'
issue etcd/server etcd/ca '-5 minutes' '365 days'
(
  cd /etc/kubernetes || exit
  cp pki/etcd/server.crt pki/etcd/peer.crt
  cp pki/ca.key pki/sa.key
  echo public > pki/sa.pub
  echo old > admin.conf
)
