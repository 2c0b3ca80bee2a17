# Applies the manifest on standard input.
# Needs: clients input
take_input "$1"
# A server-side apply rejects unknown fields anyway. kubectl's own validation would download the OpenAPI schemas.
kubectl_here --request-timeout 60s apply --validate=false --server-side --force-conflicts --field-manager mainstay -f "$input"
