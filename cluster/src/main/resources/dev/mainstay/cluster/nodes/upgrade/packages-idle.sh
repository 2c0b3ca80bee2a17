# Fails while a package manager is working on this host. Prints "interrupted" if dpkg has left its work unfinished. Changes nothing.
# Needs: package-state
await_package_manager 0
! dpkg_was_interrupted || echo interrupted
