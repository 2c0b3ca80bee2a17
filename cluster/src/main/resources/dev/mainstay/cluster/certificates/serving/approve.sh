# Approves the CertificateSigningRequests $@, which the caller has checked.
printf '%s\n' "$@" | xargs -n 25 -P 4 kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 --request-timeout 20s certificate approve -- > /dev/null
