# Deletes Nodes by their full names ($@).
# Needs: control-plane
delete_nodes "$@"
