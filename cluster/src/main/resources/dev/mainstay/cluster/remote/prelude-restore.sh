# Restores this host's etcd member in stages, so that a later run can resume.
# Needs: backup-keys clients etcd-state files node restore-paths snapshot
# Calls need_room for $2 bytes in directory $1 and $4 bytes in directory $3. The two directories may be on the same file system.
need_room_for_both() {
  if [ "$(stat -c %d "$1")" = "$(stat -c %d "$3")" ]; then
    need_room "$3" $(($2 + $4))
  else
    need_room "$1" "$2"
    need_room "$3" "$4"
  fi
}
# Sets $restore and $stage to the ID and stage of the last restore on this host. Both are empty if there was none.
read_stage() {
  restore='' stage=''
  [ ! -s $restores/state ] || read -r restore sha256_of_restore stage < $restores/state
}
# Records that restore $1 has reached stage $3. $2: the SHA-256 of the snapshot. The record is on disk before the function returns.
remember_stage() {
  printf '%s %s %s\n' "$1" "$2" "$3" > $restores/state.new
  replace_file $restores/state $restores/state.new
  sync -d $restores
}
# Prevents the kubelet from starting while $restores/hold exists. An old member must never start alongside restored ones, even after a power
# failure.
install_hold() {
  [ ! -f $hold ] || return 0
  mkdir -p "${hold%/*}"
  printf '[Unit]\nConditionPathExists=!%s/hold\n' $restores > $hold
  systemctl daemon-reload
}
remove_hold() {
  rm -f $restores/hold
  [ -f $hold ] || return 0
  rm -f $hold
  systemctl daemon-reload
}
# Prevents the kubelet from starting, and stops the control plane.
hold_control_plane() {
  touch $restores/hold
  sync -d $restores
  stop_control_plane
}
# Stops the control plane, and returns when etcd has exited. The kubelet is stopped first, because it would restart the containers.
stop_control_plane() {
  local component deadline=$((SECONDS + 60))
  systemctl stop kubelet.service
  for component in kube-apiserver kube-controller-manager kube-scheduler etcd; do
    static_containers $component | xargs -r crictl stop -t 2 > /dev/null 2>&1 &
  done
  wait
  while etcd_runs; do
    [ $SECONDS -lt $deadline ] || die "etcd does not stop"
    static_containers etcd | xargs -r crictl stop -t 2 > /dev/null 2>&1 || true
    sleep 0.1
  done
}
# Waits for the etcd members on the masters with the full names $@, at most ten seconds for each. Before etcd serves requests, it compares
# its data with that of every other member. It waits seven seconds for a member that has started but does not serve yet, so members that
# start together would all wait for each other.
await_members() {
  local other deadline pki=/etc/kubernetes/pki/etcd
  for other in "$@"; do
    for ((deadline = SECONDS + 10; SECONDS < deadline; )); do
      ! timeout 1 socat -u /dev/null "OPENSSL:$other:2380,cert=$pki/peer.crt,key=$pki/peer.key,verify=0" 2> /dev/null || break
      sleep 0.2
    done
  done
}
# Moves the data of this host's member away and replaces it with the data in $fresh. $1: the restore's ID. The function only renames
# directories. If it is interrupted at any point, calling it again completes the swap.
swap_data() {
  local aside=/var/lib/etcd/mainstay-aside-$1 number=1
  ! etcd_runs || die "etcd is still running; no data was moved"
  if [ -d $fresh/member ]; then
    if [ -e /var/lib/etcd/member ]; then
      # If data was already moved away, the current data belongs to a member that started in between and never served requests.
      while [ -e "$aside/member" ]; do number=$((number + 1)) aside=/var/lib/etcd/mainstay-aside-$1-$number; done
      mkdir -p -m 700 "$aside"
      mv -T /var/lib/etcd/member "$aside/member"
    fi
    mv -T $fresh/member /var/lib/etcd/member
  fi
  rm -rf $fresh
  sync -f /var/lib/etcd
}
# Replaces the encryption keys for Secrets with file $1. If that file is empty, the master has no keys afterwards.
install_encryption_config() {
  [ -s "$1" ] || { rm -f $encryption_config; return 0; }
  mkdir -p -m 700 "${encryption_config%/*}"
  (umask 077 && cat "$1" > $encryption_config.mainstay-new)
  replace_file $encryption_config
  sync -d "${encryption_config%/*}"
}
# Installs the encryption keys of restore $1, if its backup has any, and keeps the previous ones. It can be called again after an interruption.
swap_encryption_config() {
  local keys=$restores/encryption-$1
  [ -e "$keys.restored" ] || return 0
  if [ ! -e "$keys.previous" ]; then
    copy_encryption_config "$keys.previous.mainstay-new"
    replace_file "$keys.previous"
    sync -d $restores
  fi
  install_encryption_config "$keys.restored"
}
# Whether directory $1 can be moved into directory $2 by a rename. The test creates a hard link to one of its files, which has the same
# restrictions. mv cannot be the test, because it copies if it cannot rename.
can_rename() {
  local file
  file=$(find "$1" -type f -print -quit)
  rm -f "$2/.linked"
  [ -n "$file" ] && ln -T "$file" "$2/.linked" 2> /dev/null && rm -f "$2/.linked"
}
# Copies directory $1 to $2, which appears either complete or not at all. Fails if the copy would fill the disk.
copy_whole() {
  (need_room "${2%/*}" "$(du -sb "$1" | cut -f1)") && cp -a "$1" "$2.part" && sync -f "$2.part" && mv -T "$2.part" "$2" && return 0
  rm -rf "$2.part"
  return 1
}
# Whether directory $2 contains an identical copy of every file under directory $1.
lies_in() {
  local other
  other=$(cd "$1" && find . -type f ! -exec cmp -s {} "$2/{}" \; -print -quit) && [ -z "$other" ]
}
# Moves the old data to the backup directory, where a later "kubeadm reset" does not delete it. $1: the restore's ID. At any time, one of
# the two locations has a complete copy. If there is not enough space, the data stays where it is, and the function reports that without
# failing.
keep_aside() {
  local aside target number
  # The old data cannot be read without the old encryption keys.
  if [ -s "$restores/encryption-$1.previous" ]; then
    mkdir -p -m 700 /var/lib/mainstay/backup "/var/lib/mainstay/backup/etcd-$1"
    mv -f "$restores/encryption-$1.previous" "/var/lib/mainstay/backup/etcd-$1/encryption-config.yaml"
  fi
  rm -f "$restores/encryption-$1".*
  for aside in /var/lib/etcd/mainstay-aside-"$1"*; do
    if [ -d "$aside/member" ]; then
      target=/var/lib/mainstay/backup/etcd-${aside##*mainstay-aside-} number=1
      # The target may hold a copy of this data from a run that was killed. If it holds other, older data, choose a new name.
      while [ -e "$target/member" ] && ! lies_in "$aside/member" "$target/member"; do
        number=$((number + 1)) target=/var/lib/mainstay/backup/etcd-${aside##*mainstay-aside-}-$number
      done
      mkdir -p -m 700 /var/lib/mainstay/backup "$target"
      if [ ! -e "$target/member" ]; then
        # Remove the partial copy of a run that was killed.
        rm -rf "$target/member.part"
        if can_rename "$aside/member" "$target"; then
          mv -T "$aside/member" "$target/member"
        elif ! copy_whole "$aside/member" "$target/member"; then
          echo "/var/lib/mainstay/backup has too little free space, so the old data stays in $aside" >&2
          continue
        fi
      fi
      sync -f "$target"
      rm -rf "$aside/member"
      echo "aside $target/member"
    fi
    rmdir "$aside" 2> /dev/null || true
  done
}
# Starts the kubelet again and waits until this master's etcd and API server respond. Prints how long each took.
start_control_plane() {
  local begin=${EPOCHREALTIME/./} deadline=$((SECONDS + ${1:-180}))
  rm -f $restores/hold
  systemctl start kubelet.service
  until etcdctl_here endpoint health --command-timeout 2s > /dev/null 2>&1; do
    [ $SECONDS -lt $deadline ] || die "etcd is unhealthy: $(etcdctl_here endpoint status --command-timeout 3s -w simple 2>&1 | tail -n 1)"
    sleep 0.1
  done
  echo "etcd after $(((${EPOCHREALTIME/./} - begin) / 1000)) ms"
  until [ "$(kubectl_here --request-timeout 3s get --raw /readyz 2> /dev/null)" = ok ]; do
    [ $SECONDS -lt $deadline ] || die "the API server is not ready: $(kubectl_here --request-timeout 5s get --raw '/readyz?verbose' 2>&1 | grep -v '^\[+\]' | head -n 3)"
    sleep 0.1
  done
  echo "ready after $(((${EPOCHREALTIME/./} - begin) / 1000)) ms"
}
