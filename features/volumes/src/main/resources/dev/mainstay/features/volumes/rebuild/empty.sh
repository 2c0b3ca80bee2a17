# Creates the empty volumes $@. A pod may run as any user, and must be able to write to its volume.
# Needs: step-lock
one_at_a_time
for path; do
  mkdir -p "${path%/*}"
  [ -d "$path" ] || mkdir -m 777 "$path"
done
