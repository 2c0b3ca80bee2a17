# Applies the `host` key: files, then the script, then kernel modules and parameters. Standard input: one "MODE PATH BASE64" line for
# each file to write or to release, and for the script, whose PATH is "script". Then the names of the cluster, the node, its role and its pool.
# Needs: files input nodes/preparation/release hosts/containerd/containerd hosts/containerd/drop-ins step-lock
take_input "$1"
one_at_a_time
script=$preparation/script.run log=/var/lib/mainstay/log/prepare.log
mkdir -p /etc/mainstay /var/lib/mainstay/log
install -d -m 700 $preparation $preparation/{sysctls,modules}
touch $preparation/{unfinished,files}
rm -f $script
is_running() { systemctl is-active -q kubelet.service && systemctl is-active -q containerd.service; }
was_running=
if [ "$(cat /etc/mainstay/stage 2> /dev/null)" = provisioned ] && is_running; then was_running=yes; fi
# Fails with a code of its own if the node was running and has stopped. $1: what else has failed.
check_node() {
  local deadline=$((SECONDS + 30))
  until [ -z "$was_running" ] || is_running; do
    [ $SECONDS -lt $deadline ] || fail host-preparation-stopped-node "the kubelet or containerd is no longer running${1:+; $1}"
    sleep 0.5
  done
}

write_file() {
  local mode=$1 path=$2 directory=${2%/*}
  [ ! -d "$path" ] || fail host-preparation-failed "cannot write the file $path, because it is a directory"
  if ! grep -qxF "$path" $preparation/files; then
    if [ -e "$path" ] || [ -L "$path" ]; then
      mkdir -p "$preparation/originals$directory"
      cp -a --remove-destination "$path" "$preparation/originals$path"
      [ -L "$path" ] || sync -d "$preparation/originals$path"
    fi
    echo "$path" >> $preparation/files
    sync -d $preparation/files
  fi
  while [ ! -d "$directory/" ]; do
    echo "$directory" >> $preparation/directories
    directory=${directory%/*}
  done
  mkdir -p "${path%/*}"
  (umask 077 && base64 -d > "$path.mainstay-new")
  chmod "$mode" "$path.mainstay-new"
  replace_file "$path"
  restorecon "$path" 2> /dev/null || true
}
while read -r mode path data; do
  if [ "$path" = script ]; then
    rm -f $preparation/script
    [ "$mode" = absent ] || base64 -d <<< "$data" > $script
  elif [ "$mode" = absent ]; then
    release_file "$path"
  else
    write_file "$mode" "$path" <<< "$data"
    # A drop-in that stayed would stop containerd at the next boot, and would fail every later check.
    if [[ $path = /etc/containerd/conf.d/* ]] && [ -f /etc/mainstay/containerd.toml ] && ! (check_drop_ins < /etc/mainstay/containerd.toml); then
      release_file "$path"
      exit 1
    fi
  fi
done < "$input"
if cut -d' ' -f2 "$input" | grep -q '^/etc/systemd/system/'; then systemctl daemon-reload; fi

if [ -f $script ]; then
  interpreter=(bash -e) status=0
  [ "$(head -c 2 $script)" != '#!' ] || read -ra interpreter < <(head -n 1 $script | cut -c3-)
  install -m 600 /dev/null $log
  # A daemon that the script starts must keep neither the connection nor the step lock open.
  (
    for descriptor in /proc/"$BASHPID"/fd/*; do
      descriptor=${descriptor##*/}
      [ "$descriptor" -le 2 ] || exec {descriptor}>&-
    done
    cd /
    MAINSTAY_CLUSTER=$2 MAINSTAY_NODE=$3 MAINSTAY_ROLE=$4 MAINSTAY_POOL=$5 exec timeout -k 10s 30m "${interpreter[@]}" $script
  ) < /dev/null >> $log 2>&1 || status=$?
  if [ $status != 0 ]; then
    result="exited with status $status"
    [ $status != 124 ] || result="did not finish within 30 minutes"
    result="the prepare script $result"$'\n'$(tail -n 10 $log | cut -c1-300)
    rm -f $script
    check_node "$result"
    fail host-preparation-failed "$result"
  fi
  sha256sum < $script | cut -d' ' -f1 > $preparation/script.mainstay-new
  replace_file $preparation/script
  rm -f $script
fi

wanted=()
# Every node needs these, so they must not be recorded as loaded for the `host` key. Some kernel parameters need them too.
for module in overlay nf_conntrack br_netfilter; do modprobe -q $module 2> /dev/null || true; done
while read -r module; do
  name=${module//-/_}
  wanted+=("$name")
  if [ -d "/sys/module/$name" ]; then
    touch "$preparation/modules/$name"
  else
    said=$(modprobe "$module" 2>&1) || fail host-preparation-failed "cannot load the kernel module $module: $said"
    # An alias or a built-in module has no such directory.
    if [ -d "/sys/module/$name" ]; then echo loaded > "$preparation/modules/$name"; else rm -f "$preparation/modules/$name"; fi
  fi
done < <(grep -sv '^#' /etc/modules-load.d/mainstay-host.conf)
while read -r key _ value; do
  name=${key//\//%}
  wanted+=("$name")
  file=$(sysctl_path "$name") record=$preparation/sysctls/$name
  [ -f "$file" ] || fail host-preparation-failed "the kernel has no parameter $key"
  [ -f "$record.before" ] || cat "$file" > "$record.before" 2> /dev/null || true
  [ "$(tr -s '\t' ' ' 2> /dev/null < "$file")" = "$value" ] || said=$({ echo "$value" > "$file"; } 2>&1) ||
    fail host-preparation-failed "cannot set $key to $value: ${said##*: }"
  cat "$file" > "$record.set" 2> /dev/null || true
done < <(grep -sv '^#' /etc/sysctl.d/99-zz-mainstay-host.conf)
release_kernel "${wanted[@]}"

if [ -n "$was_running" ] && has_new_drop_ins; then
  check_drop_ins < /etc/mainstay/containerd.toml
  systemctl restart containerd.service || true
fi
check_node ''
rm -f $preparation/unfinished
[ -s $preparation/files ] || [ -f $preparation/script ] || rm -rf $preparation
