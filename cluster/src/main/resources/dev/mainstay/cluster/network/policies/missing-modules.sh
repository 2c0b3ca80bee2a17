# Prints those of the kernel modules $@ that are unavailable. Changes nothing.
# Needs: modules
missing_modules "$@"
