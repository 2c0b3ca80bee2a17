# Detects changes to containerd's drop-in files.
# Whether a file in containerd's drop-in directory was added, changed or removed since containerd started, which is when it reads them.
has_new_drop_ins() {
  local socket=/run/containerd/containerd.sock file
  [ -S $socket ] || return 1
  for file in /etc/containerd/conf.d{,/*.toml} ''; do [ ! "$file" -nt $socket ] || break; done
  [ -n "$file" ] || return 1
  # A time in the future would cause a restart in every run.
  [ -n "$(find -L /etc/containerd/conf.d -maxdepth 1 \( -type d -o -name '*.toml' \) -newer $socket ! -newermt now 2> /dev/null)" ]
}
