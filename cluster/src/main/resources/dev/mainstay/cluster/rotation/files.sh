# Prints the CA files of the rotation for another node, one "MODE PATH BASE64" per line. $1: the role of that node. The output for a master
# is secret. Changes nothing.
# Needs: rotation/state
cd $rotation
if [ "$1" = master ]; then find old new -type f; else printf '%s\n' {old,new}/ca.crt; fi | while read -r file; do
  echo "$(stat -c %a "$file") $file $(base64 -w0 < "$file")"
done
