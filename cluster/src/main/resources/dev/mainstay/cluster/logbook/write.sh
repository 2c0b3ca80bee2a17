# Stores the JSON on standard input as autopilot's document $2, unless this master has a newer one. It must not wait for a running step.
# Needs: files input
take_input "$1"
umask 077
mkdir -p /var/lib/mainstay/autopilot
file=/var/lib/mainstay/autopilot/$2.json
exec 7> /run/mainstay/logbook.lock
flock -w 10 7
sequence() { sed -n 's/^{"sequence":\([0-9]*\).*/\1/p' "$1"; }
[[ ! -e $file || $(sequence "$file") -lt $(sequence "$input") ]] || exit 0
cp "$input" "$file.mainstay-new"
replace_file "$file"
sync -d "${file%/*}"
