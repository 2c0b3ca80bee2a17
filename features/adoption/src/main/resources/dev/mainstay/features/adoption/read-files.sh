# Prints "file PATH CONTENT", both in base64, for each of the files $@ that exists. Changes nothing. The output contains secrets.
for path; do
  [ ! -f "$path" ] || echo "file $(printf %s "$path" | base64 -w0) $(head -c 1048576 "$path" | base64 -w0)"
done
