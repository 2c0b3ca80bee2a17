# Prints the CertificateSigningRequests for serving certificates of kubelets, as JSON. Changes nothing.
# Needs: clients
kubectl_here --request-timeout 20s get --raw '/apis/certificates.k8s.io/v1/certificatesigningrequests?fieldSelector=spec.signerName%3Dkubernetes.io/kubelet-serving'
