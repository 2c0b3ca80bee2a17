# Unpins the images $@ of add-ons. The kubelet deletes them when no pod uses them and the disk is nearly full.
# Needs: step-lock
one_at_a_time
images=$(ctr -n k8s.io images ls -q)
for image; do
  if grep -qxF "$image" <<< "$images"; then ctr -n k8s.io images label "$image" io.cri-containerd.pinned= > /dev/null; fi
  awk -v image="$image" '$2 != image' /var/lib/mainstay/imported > /var/lib/mainstay/imported.new
  mv -f /var/lib/mainstay/imported.new /var/lib/mainstay/imported
done
