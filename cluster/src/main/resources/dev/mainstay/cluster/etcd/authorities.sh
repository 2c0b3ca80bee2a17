# Prints of which cluster this master is, "cluster ID"; then, MODE PATH BASE64 a line, the keys of its authorities, the manifests that say how
# it was made, and what its apiserver reads, as a key for encryption at rest. All of it is secret.
# Needs: authorities node
echo "cluster $(identity clusterId)"
emit_authorities
for component in kube-apiserver kube-controller-manager etcd; do emit 600 /etc/kubernetes/manifests/$component.yaml; done
for file in /etc/mainstay/apiserver/*; do [ ! -s "$file" ] || emit 600 "$file"; done
