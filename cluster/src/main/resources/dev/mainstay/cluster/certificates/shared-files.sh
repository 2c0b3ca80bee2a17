# Prints the CA and service account files $@ for another node, "MODE PATH BASE64" a line. The output is secret. Changes nothing.
# Needs: certificates/damage
for file; do
  case $file in *.crt) mode=644 ;; *) mode=600 ;; esac
  content=$(intact_content "$file") || die "this host has no complete copy of $file"
  echo "$mode $file $(base64 -w0 <<< "$content")"
done
