# Whether a file in containerd's drop-in directory was added, changed or removed since containerd started, which is when it reads them.
has_new_drop_ins() {
  local socket=/run/containerd/containerd.sock
  [ -d /etc/containerd/conf.d ] && [ -S $socket ] || return 1
  # A time in the future would cause a restart in every run.
  [ -n "$(find -L /etc/containerd/conf.d -maxdepth 1 \( -type d -o -name '*.toml' \) -newer $socket ! -newermt now 2> /dev/null)" ]
}
# Fails, and names the file, if containerd cannot load one of the drop-ins. It would not start with it.
check_drop_ins() {
  local file said
  for file in /etc/containerd/conf.d/*.toml; do
    [ -f "$file" ] || continue
    said=$(containerd --config "$file" config dump 2>&1 > /dev/null) ||
      die "containerd cannot load the drop-in $file, and was not restarted: $(tail -n 1 <<< "$said")"
  done
}
