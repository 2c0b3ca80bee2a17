# Keeps the labels of this node while it changes its role. Arguments: "write KEY=VALUE ...", "read" or "delete".
# Needs: files step-lock
one_at_a_time
case $1 in
  write)
    mkdir -p /etc/mainstay
    remember saved-labels "$(printf '%s\n' "${@:2}")"
    ;;
  read) cat /etc/mainstay/saved-labels ;;
  delete) rm -f /etc/mainstay/saved-labels ;;
esac
