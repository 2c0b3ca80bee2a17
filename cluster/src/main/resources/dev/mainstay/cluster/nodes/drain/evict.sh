# Cordons the Node $1, and evicts the pods NAMESPACE/NAME that follow.
# Needs: clients nodes/drain/mark
mark_as_drained "$1"
kubectl_here --request-timeout 20s cordon "$1" > /dev/null
for pod in "${@:2}"; do
  # The pod may be gone, or a PodDisruptionBudget may protect it. The drain that follows reports the latter.
  kubectl_here --request-timeout 20s create --raw "/api/v1/namespaces/${pod%/*}/pods/${pod#*/}/eviction" -f - > /dev/null \
    <<< "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"${pod#*/}\"}}" || true
done
