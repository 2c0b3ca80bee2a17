# What the program $2 of image $1 says where it refuses the arguments that follow, which have to make it end at once. An image that cannot
# be looked into is no reason to say anything.
refusal_of() {
  local image=$1 program=$2 said code=0 root=/run/mainstay/image-$2
  shift 2
  # one that an earlier try left
  ctr -n k8s.io images unmount --rm "$root" > /dev/null 2>&1 || true
  mkdir -p "$root"
  if ctr -n k8s.io images mount "$image" "$root" > /dev/null 2>&1; then
    said=$(timeout 60 "$root/usr/local/bin/$program" "$@" 2>&1) || code=$?
    ctr -n k8s.io images unmount --rm "$root" > /dev/null 2>&1 || true
  fi
  rmdir "$root" 2> /dev/null || true
  # any other end is not its word on them
  [ $code = 1 ] || return 0
  # nor is a host that has run out of inotify instances or watches
  case $said in *'too many open files'* | *'no space left'*) return 0 ;; esac
  said=${said//'\"'/'"'}
  echo "$program: $(sed -nE 's/.*"command failed" err="(.*)"$/\1/p; s/^Error: //p' <<< "$said" | grep -m 1 . || tail -n 1 <<< "$said")"
}
