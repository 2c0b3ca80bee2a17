# A node's part of a CA rotation. The directories old and new have the two generations of the CA files; workers have only ca.crt.
# The files trust, signer and kubelet say what the node trusts, which CAs sign its control plane certificates, and which CA signed those of
# its kubelet. Each contains "old", "new" or "both", with the prefix "to-" during a change.
rotation=/var/lib/mainstay/ca-rotation
pki=/etc/kubernetes/pki
all_cas=(ca etcd/ca front-proxy-ca)
