# Computes checksums.
# Prints the SHA-256 of standard input. openssl is four times as fast as sha256sum, because it uses the CPU's SHA instructions.
digest() {
  if command -v openssl > /dev/null; then openssl dgst -sha256 -r; else sha256sum; fi | cut -d' ' -f1
}
# Prints the SHA-256 of /etc/hosts. A missing file counts as empty.
hosts_digest() { { cat /etc/hosts 2> /dev/null || true; } | digest; }
