# Imports the image archive on standard input. $1: its SHA-256, $2: its name, $3: "addon" or "-".
# Needs: hosts/delivery/images step-lock
# Imports may overlap each other, but no other step.
one_at_a_time 600 --shared
# The timeout keeps a suspended control machine from blocking the next run.
timeout 540 ctr -n k8s.io images import --local - > /dev/null
exec 7> /run/mainstay/images.lock
flock 7
keep_imported "$@"
