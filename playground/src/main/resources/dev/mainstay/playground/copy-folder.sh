# Usage: sh -c THIS copy-folder FROM TO read-only|writable
# Copies a folder in no time and with no room: files are shared. But those that are written in place are not, which in
# containerd's folder are all except for the content and the layers of images.
set -eu
cp -al "$1" "$2" 2>/dev/null || {
  # another file system
  rm -rf "$2"
  cp -a "$1" "$2"
  exit 0
}
[ "$3" = read-only ] || find "$2" -type f -not -path '*/blobs/*' -not -path '*/snapshots/*' -exec sh -c '
  for file; do cp -a "$file" "$file.own" && mv "$file.own" "$file" || exit 1; done' own {} +
