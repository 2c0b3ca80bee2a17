# Applies a revision of a release again. After the arguments of the prelude: the number of the revision.
# Needs: charts/helm step-lock
unpack_input "$1"
one_at_a_time
helm_here rollback "$release" "$6" --no-hooks --server-side=true --force-conflicts --history-max 10
mark_finished
