# Validates containerd's drop-in files.
# The settings of the containerd configuration $1 that the kubelet and Mainstay depend on.
required_settings() {
  containerd --config "$1" config dump 2> /dev/null | awk '
    $1 ~ /^\[/ {section = $1}
    (section == "" && $1 ~ /^(root|state)$/) || (section ~ /pinned_images/ && $1 == "sandbox") ||
      (section ~ /images.[.]registry\]/ && $1 == "config_path") || (section ~ /runtimes[.]runc[.]options/ && $1 == "SystemdCgroup") {print $1, $2, $3}'
}
# Fails, and names the file, if containerd cannot load a drop-in, or if one changes a required setting of the configuration on
# standard input.
check_drop_ins() {
  local file said own changed config=/run/mainstay/containerd-check.toml
  own=$(sed '/^imports = /d')
  for file in /etc/containerd/conf.d/*.toml; do
    [ -f "$file" ] || continue
    said=$(containerd --config "$file" config dump 2>&1 > /dev/null) ||
      fail containerd-drop-in-invalid "containerd cannot load the drop-in $file, so it was not restarted: $(tail -n 1 <<< "$said")"
    printf 'imports = []\n%s\n' "$own" > $config
    said=$(required_settings $config)
    printf 'imports = ["%s"]\n%s\n' "$file" "$own" > $config
    changed=$(required_settings $config | grep -vxF "$said" | paste -sd ';') || true
    [ -z "$changed" ] || fail containerd-drop-in-invalid "containerd was not restarted, because the drop-in $file overrides settings that the cluster depends on: $changed"
  done
}
