# Keeps a program that runs as root inside the volumes that it reads.
# Needs: hosts/volume-parents

# Replaces this shell by the command $@. For that command and its children, the kernel follows no symbolic link in a volume. A running
# pod could otherwise replace a directory by a link at the right moment, and get files of the host into its backup.
without_links() {
  # shellcheck disable=SC2016  # for the inner shell
  exec unshare --mount --propagation slave bash -ec '
    while IFS= read -r parent; do
      [ -d "$parent" ] || continue
      mount -n --rbind "$parent" "$parent"
      while IFS= read -r target; do
        mount -n -o remount,bind,nosymfollow "$target"
      done < <(findmnt -lnR -o TARGET --mountpoint "$parent")
    done <<< "$0"
    exec "$@"' "$(volume_parents)" "$@"
}
