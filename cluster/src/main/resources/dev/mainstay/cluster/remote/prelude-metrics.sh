# Publishes Prometheus metrics for the textfile collector of node_exporter.
# Writes the metrics $2 to $1.prom in Mainstay's directory, and in the collector's usual directories if they exist.
publish_metrics() {
  local directory new
  mkdir -p -m 755 /var/lib/mainstay/metrics
  for directory in /var/lib/mainstay/metrics /var/lib/prometheus/node-exporter /var/lib/node_exporter/textfile_collector; do
    [ -d $directory ] || continue
    # The directory may belong to a service account, which could create a symbolic link at any time. So only a new file is written to.
    new=$directory/.$1.new
    rm -f "$new" && (umask 022 && dd of="$new" conv=excl status=none <<< "$2") && mv -fT "$new" "$directory/$1.prom" ||
      echo "cannot write the metrics to $directory" >&2
  done
}
