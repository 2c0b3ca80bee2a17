# Runs the binary $2 of image $1 with the remaining arguments, and prints its error if it rejects them. The arguments must make the binary
# exit immediately. Prints nothing if the image cannot be mounted.
refusal_of() {
  local image=$1 program=$2 said code=0 root=/run/mainstay/image-$2
  shift 2
  # Remove a mount that an earlier attempt left.
  ctr -n k8s.io images unmount --rm "$root" > /dev/null 2>&1 || true
  mkdir -p "$root"
  if ctr -n k8s.io images mount "$image" "$root" > /dev/null 2>&1; then
    said=$(timeout 60 "$root/usr/local/bin/$program" "$@" 2>&1) || code=$?
    ctr -n k8s.io images unmount --rm "$root" > /dev/null 2>&1 || true
  fi
  rmdir "$root" 2> /dev/null || true
  # Only exit status 1 means that the binary rejected the arguments.
  [ $code = 1 ] || return 0
  # The binary also exits with 1 if the host has run out of inotify instances or watches, which says nothing about the arguments.
  case $said in *'too many open files'* | *'no space left'*) return 0 ;; esac
  said=${said//'\"'/'"'}
  echo "$program: $(sed -nE 's/.*"command failed" err="(.*)"$/\1/p; s/^Error: //p' <<< "$said" | grep -m 1 . || tail -n 1 <<< "$said")"
}
