# Usage: unshare --mount --net --pid --fork sh -c THIS probe DIRECTORY
# Tries the kernel features that hosts need. DIRECTORY is empty, and on the file system that will hold the hosts.
set -eu
try() { # DESCRIPTION COMMAND...
  what=$1
  shift
  output=$("$@" 2>&1) || { echo "cannot $what: $output" >&2; exit 1; }
}
cd "$1"
mkdir lower upper work root
try "mount an overlay file system in ${1%/*}" mount -t overlay overlay -o lowerdir=lower,upperdir=upper,workdir=work root
try "create a bridge" ip link add probe0 type bridge
try "create a veth pair" ip link add probe1 type veth peer name probe2
