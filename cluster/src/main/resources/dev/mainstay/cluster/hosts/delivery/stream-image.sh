# Imports the image archive on standard input. $1: its SHA-256, $2: its name, $3: "addon" or "-".
# Needs: hosts/delivery/images
# Imports may overlap each other, but no other step.
exec 8> /run/mainstay/step.lock
flock -s -w 600 8 || fail host-busy "a step of an earlier run has held /run/mainstay/step.lock for 600 seconds"
# The timeout keeps a suspended control machine from blocking the next run.
timeout 540 ctr -n k8s.io images import --local - > /dev/null
exec 7> /run/mainstay/images.lock
flock 7
keep_imported "$@"
