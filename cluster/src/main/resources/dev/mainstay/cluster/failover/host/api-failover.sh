# Gives pods the API failover of the local proxy. While no master is down, or all are, it leaves their traffic alone.
# A master that is only slow keeps its share, and one that shuts down removes its endpoint itself.
# Needs: failover/proxy-view failover/steer
set +e
service=@SERVICE@
trap steer_to EXIT
steer_to
listen_to_proxy api-failover
steered='' avoided='' refresh_at=0
while :; do
  healthy='' down='' names=''
  while read -r name address state; do
    if [ "$state" = up ]; then healthy+=" $address"; else down+=" $address" names+=" $name"; fi
  done < <(checked_servers @BACKEND@)
  [ -n "$healthy" ] && [ -n "$down" ] || healthy='' down='' names=''
  # The rules are refreshed, because a reload of the firewall deletes them.
  if [[ $healthy != "$steered" || (-n $healthy && $SECONDS -ge $refresh_at) ]]; then
    steer_to $healthy || die "cannot change the nftables rules"
    refresh_at=$((SECONDS + 10))
  fi
  for address in $down; do [[ "$avoided " = *" $address "* ]] || reset_connections "$address"; done
  [ "$down" = "$avoided" ] || echo "Pods avoid these API servers:${names:- none}."
  steered=$healthy avoided=$down
  wait_for_proxy 10
done
