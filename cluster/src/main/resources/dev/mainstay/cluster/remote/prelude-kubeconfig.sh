# Edits the kubeconfigs of a node.
# Needs: files
# Makes kubeconfig $1 lead to $2. It holds a key that must be seen by nobody, not even for a moment.
point_kubeconfig() {
  (umask 077 && sed "s|^\( *server: \).*|\1$2|" "$1" > "$1.mainstay-new")
  chmod 600 "$1.mainstay-new"
  replace_file "$1"
}
