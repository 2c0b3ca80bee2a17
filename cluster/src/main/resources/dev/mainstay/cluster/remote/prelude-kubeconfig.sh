# Edits the kubeconfigs of a node.
# Needs: files
# Sets the server of kubeconfig $1 to $2. The file contains a private key, so other users must not be able to read it at any time.
point_kubeconfig() {
  (umask 077 && sed "s|^\( *server: \).*|\1$2|" "$1" > "$1.mainstay-new")
  chmod 600 "$1.mainstay-new"
  replace_file "$1"
}
