# Records on a Node that Mainstay drains it.
# Needs: clients
# Annotates the Node $1 for DrainNode.undrain. The script exits successfully if there is no such Node.
mark_as_drained() {
  local node=$1 found leaving
  found=$(kubectl_here --request-timeout 20s get node "$node" -o 'jsonpath={.spec.unschedulable}|{.metadata.annotations.mainstay\.dev/leaving}' 2>&1) || case $found in
    *NotFound*) exit 0 ;;
    *) die "$found" 75 ;;
  esac
  # what is being emptied can be told from what somebody else cordoned, which stays cordoned afterwards
  leaving=true
  case $found in 'true|') leaving=cordoned ;; *'|') ;; *) leaving=${found#*|} ;; esac
  kubectl_here --request-timeout 20s annotate node "$node" "mainstay.dev/leaving=$leaving" --overwrite > /dev/null
}
