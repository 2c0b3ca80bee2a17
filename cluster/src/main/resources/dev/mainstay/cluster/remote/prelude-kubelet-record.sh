# Records the files that the kubelet reads, so that manual edits can be detected.
# Needs: files kubelet-files
# $1, if given, is the only file that Mainstay changed. Manual edits of the other files then remain detectable.
remember_what_kubelet_reads() {
  local reads
  reads=$(kubelet_reads)
  if [ $# -gt 0 ] && [ -s /etc/mainstay/kubelet-reads ] && [ -d $kubelet_read ]; then
    remember kubelet-reads "$(grep -vF "  $1" /etc/mainstay/kubelet-reads || true; sha256sum "$1")"
    cp "$1" $kubelet_read/
    return
  fi
  remember kubelet-reads "$reads"
  rm -rf $kubelet_read
  mkdir -p -m 700 $kubelet_read
  cut -c67- <<< "$reads" | xargs -r cp -t $kubelet_read
}
