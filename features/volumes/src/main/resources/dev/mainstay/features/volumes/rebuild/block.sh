# Puts an empty file in the place of each missing directory in $@, so that the kubelet cannot create an empty volume there.
# Needs: step-lock
one_at_a_time
for path; do
  [ -e "$path" ] || install -D -m 600 /dev/null "$path"
done
