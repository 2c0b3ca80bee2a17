# Uninstalls a release.
# Needs: addons/helm/helm step-lock
unpack_input "$1"
one_at_a_time
helm_here uninstall "$release" --ignore-not-found
