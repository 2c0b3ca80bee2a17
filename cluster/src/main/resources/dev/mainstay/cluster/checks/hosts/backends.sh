# Prints the local proxy's view of its backends, or nothing if the proxy is not running.
# Needs: checks/hosts/backends
print_backends || true
