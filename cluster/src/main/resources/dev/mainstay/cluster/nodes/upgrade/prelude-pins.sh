# The kubelet deletes unused images when the disk is nearly full, unless they are pinned. A rollback needs the images of the old version,
# so they stay pinned until the node is verified with the new one.
# Needs: manifests
pin_label=io.cri-containerd.pinned
# Pins the images of the manifests $@. An earlier release of Mainstay unpinned them when it imported newer ones.
pin_images_of() {
  local image
  for image in $(manifest_images "$@"); do ctr -n k8s.io images label "$image" $pin_label=pinned > /dev/null 2>&1 || true; done
}
# Unpins the images that Mainstay imported for other versions than $1, unless a manifest or a container still uses them.
# The images of add-ons do not depend on the version, and stay pinned.
unpin_old_images() {
  local image needed
  [ -f /var/lib/mainstay/imported ] || return 0
  needed=$(ctr -n k8s.io containers ls 2> /dev/null) || return 0
  needed=$(
    awk '{print $2}' <<< "$needed"
    manifest_images /etc/kubernetes/manifests/*.yaml
    awk '$3 == "addon" {print $2; next} {repository = $2; sub(/:[^:]*$/, "", repository); latest[repository] = $2} END {for (repository in latest) print latest[repository]}' /var/lib/mainstay/imported
  )
  # containerd manages the pin of the pause image. The old CoreDNS may still have to start here while another node is drained.
  for image in $(cut -d' ' -f2 /var/lib/mainstay/imported | grep -v -e /pause: -e /coredns: -e ":$1\$" | grep -vxF "$needed"); do
    ctr -n k8s.io images label "$image" $pin_label= > /dev/null 2>&1 || true
  done
}
