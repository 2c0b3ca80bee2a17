# Receives the directory $1 of the instance, without using it yet. Each file on standard input follows a line with its size and its name.
# Needs: hosts/remove-autopilot step-lock transfer
one_at_a_time
umask 077
target=$instance/staged/$1
rm -rf "$target"
mkdir -p "$target"
while IFS= read -r line; do
  [ "$line" != end ] || { sync -f "$target"; exit 0; }
  file=$target/${line#* }
  mkdir -p "${file%/*}"
  take_bytes "${line%% *}" "$file" || break
done
rm -rf "$instance/staged"
fail transfer-incomplete "the files of autopilot did not arrive completely, or the disk is full; the running instance was not changed" 75
