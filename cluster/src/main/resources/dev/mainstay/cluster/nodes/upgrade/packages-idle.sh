# Fails while a package manager is working on this host. Changes nothing.
# Needs: package-state
await_package_manager 0
