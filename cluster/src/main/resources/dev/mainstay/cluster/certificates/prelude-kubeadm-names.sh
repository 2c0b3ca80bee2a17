# The certificates of a master, by the names that "kubeadm certs renew" uses. The enum KubeadmCertificate has the same list.
kubeadm_certificates=(apiserver apiserver-kubelet-client front-proxy-client etcd-server etcd-peer etcd-healthcheck-client
  apiserver-etcd-client admin.conf super-admin.conf controller-manager.conf scheduler.conf)
# Prints the file of certificate $1, relative to /etc/kubernetes.
certificate_file() { case $1 in *.conf) echo "$1" ;; *) echo "pki/${1/#etcd-/etcd/}.crt" ;; esac; }
# Prints the files of the CA that signs certificate $1, relative to /etc/kubernetes and without .crt or .key.
ca_of() { case $1 in *etcd*) echo pki/etcd/ca ;; front-proxy-*) echo pki/front-proxy-ca ;; *) echo pki/ca ;; esac; }
