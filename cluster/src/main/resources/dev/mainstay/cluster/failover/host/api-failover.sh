# Gives pods the API failover of the local proxy. While all masters are healthy, or none is, it leaves their traffic alone.
# Needs: failover/proxy-view failover/steer
set +e
service=@SERVICE@
trap steer_to EXIT
steer_to
listen_to_proxy api-failover
steered=''
while :; do
  masters=$(checked_servers @BACKEND@)
  healthy='' draining='' down='' avoided=''
  while read -r name address state; do
    case $state in up) healthy+=" $address" ;; draining) draining+=" $address" ;; down) down+=" $address" ;; esac
    [ "$state" = up ] || avoided+=" $name ($state)"
  done <<< "$masters"
  # The clients of a dead master can make the others slow, but those still serve.
  [ -z "$down" ] || healthy=${healthy:-$draining}
  if [ -n "$healthy" ] && [ -n "$avoided" ]; then
    # This is repeated, because a reload of the firewall deletes the rules.
    steer_to $healthy || die "cannot change the nftables rules"
    [ "$steered" = "$masters" ] || echo "Pods avoid the API server of$avoided."
    steered=$masters
    for address in $down; do reset_connections "$address"; done
  elif [ -n "$steered" ]; then
    steer_to || die "cannot delete the nftables rules"
    echo "Pods use all API servers again."
    steered=''
  fi
  wait_for_proxy 10
done
