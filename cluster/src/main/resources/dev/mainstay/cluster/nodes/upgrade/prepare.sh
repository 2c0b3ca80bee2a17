# Lays ready what this master is upgraded with, and ends where the new version refuses its settings. Nothing stops. Standard input and
# arguments are those of master.sh, which goes on from there.
# Needs: input hosts/delivery/artifacts step-lock nodes/upgrade/begin nodes/upgrade/prepare
take_input "$1"
one_at_a_time
version=$2
shift 3
# an upgrade that began does this itself
[ ! -e $work/version ] || exit 0
need_binaries "$@"
rm -rf $work
take_files
prepare_master "$@"
