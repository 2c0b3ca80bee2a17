# Changes a node during a CA rotation.
# Needs: files rotation/state
# Records that aspect $1 of this node has the state $2.
record() {
  [ -d $rotation/new ] || fail host-changed-during-run "this host has no unfinished CA rotation" 75
  echo "$2" > "$rotation/$1.mainstay-new"
  replace_file "$rotation/$1"
}
# Prints file $1 of the generations that $2 stands for. kubeadm signs with the first certificate in a file, so generation $3 comes first.
trusted_file() {
  case $2:$3 in
    both:old) cat $rotation/{old,new}/"$1" ;;
    both:new) cat $rotation/{new,old}/"$1" ;;
    *) cat "$rotation/$2/$1" ;;
  esac
}
# Makes kubeconfig $1 trust the certificates in file $2.
trust_in_kubeconfig() {
  (umask 077 && sed "s|^\( *certificate-authority-data: \).*|\1$(base64 -w0 < "$2")|" "$1" > "$1.mainstay-new")
  replace_file "$1"
}
