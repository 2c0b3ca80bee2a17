# Removes the dropped CAs from the ConfigMaps that publish them. Changes the cluster, not the host.
# Needs: cluster-info rotation/state
publish_cluster_info
# Extension API servers trust these. The API server adds to them, but removes only what has expired.
kubectl_here --request-timeout 20s -n kube-system patch configmap extension-apiserver-authentication --type merge -p "data:
  client-ca-file: |
$(sed 's/^/    /' $pki/ca.crt)
  requestheader-client-ca-file: |
$(sed 's/^/    /' $pki/front-proxy-ca.crt)
" > /dev/null
# The built-in metrics-server reads its CA only when it starts, and would reject the next certificates of the kubelets.
kubectl_here --request-timeout 20s -n kube-system rollout restart deployment -l mainstay.dev/verifies-kubelets=true > /dev/null 2>&1 || true
