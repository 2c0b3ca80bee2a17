# Writes files on a spare. Standard input: one "MODE PATH BASE64" line for each. $2 is the stage of the preparation:
#   begin       the spare is no longer ready
#   containerd  starts containerd, and deletes the imported images except for those whose SHA-256 follows
#   finish      only writes the files
# Needs: files input step-lock
take_input "$1"
one_at_a_time
for file in /etc/mainstay/{node.json,stage} /etc/kubernetes/kubelet.conf; do
  [ ! -e $file ] || fail host-changed-during-run "the spare has become a node since the plan was made" 75
done
[ "$2" != begin ] || rm -f /etc/mainstay/spare-artifacts
while read -r mode path data; do
  mkdir -p "${path%/*}"
  base64 -d <<< "$data" > "$path.mainstay-new"
  chmod "$mode" "$path.mainstay-new"
  replace_file "$path"
done < "$input"
[ "$2" = containerd ] || exit 0
systemctl daemon-reload
systemctl enable -q containerd.service
systemctl restart containerd.service
# A spare has no kubelet that would delete the images of earlier versions.
imported=/var/lib/mainstay/imported
[ -f $imported ] || exit 0
while read -r sha256 image owner; do
  if [[ " ${*:3} " = *" $sha256 "* ]]; then
    echo "$sha256 $image $owner"
  else
    crictl --runtime-endpoint unix:///run/containerd/containerd.sock rmi "$image" < /dev/null >&2 || true
  fi
done < $imported > $imported.mainstay-new
replace_file $imported
