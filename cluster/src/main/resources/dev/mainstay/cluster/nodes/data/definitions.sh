# Prints a line for each CustomResourceDefinition, which starts with its name. The server's table leaves out the large schemas.
# Needs: clients
kubectl_here --request-timeout 50s get customresourcedefinitions --no-headers
