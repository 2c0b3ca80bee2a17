# Reports the files of a host. One program reads the metadata of all files, and another one computes all digests.
# Needs: certificates/keys fingerprints kubelet-files nodes/preparation/state ownership private-files report stats
manifests=/etc/kubernetes/manifests
containerd_database=/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db
# Sets $stats and $digests for the files $@ and for those that the other reports need, and prints both.
report_files() {
  local managed=("$@") installed=() text lines line
  [ ! -d /etc/containerd/certs.d ] || mapfile -t -O ${#managed[@]} managed < <(registry_mirrors)
  [ ! -f $preparation/files ] || mapfile -t -O ${#managed[@]} managed < $preparation/files
  managed+=(/etc/mainstay/registries/*)
  read_text /var/lib/mainstay/installed && split_lines "$text" && for line in "${lines[@]}"; do installed+=("${line#* * * }"); done
  stats=$(print_stats "${managed[@]}" "${installed[@]}" "${kubelet_private_files[@]}" $manifests/* /etc/kubernetes/*.conf /etc/hosts \
    /var/lib/etcd /var/lib/dpkg/status /usr/local/bin/kubelet $containerd_database)
  for line in "${managed[@]}"; do [ ! -e "$line" ] || [ -f "$line" ] || say not-a-file "$line"; done
  queue_digests file "${managed[@]}"
  queue_digests kubelet-file "${kubelet_files[@]}"
  queue_fingerprints
  queue_shared_keys
  queue_hosts_block
  digests=$(print_digests)
  printf '%s\n' "$stats" "$digests"
  # Artifacts that wait to be installed or passed on are known by their names. They are verified before they are used.
  for line in /var/lib/mainstay/{artifacts,shared}/*; do [[ ! $line =~ /([0-9a-f]{64})([.]gz)?$ ]] || say file "${BASH_REMATCH[1]} $line"; done
}
# Sets the text before and after the lines of Mainstay's block in /etc/hosts, and queues the digest of those lines.
queue_hosts_block() {
  local text rest
  # The last test fails if the file contains a NUL character.
  [ -n "$blocks" ] && read_text /etc/hosts && ! IFS= read -r -d '' rest < /etc/hosts || return 0
  [[ $'\n'$text =~ $'\n# BEGIN mainstay '[^$'\n']*$'\n'(.*) ]] && rest=${BASH_REMATCH[1]} || return 0
  [[ $rest =~ $'\n'('# END mainstay '.*) ]] || return 0
  before_block=${text::-${#rest}} after_block=${BASH_REMATCH[1]}
  queue_text_digest hosts-block - "${rest::-${#after_block}-1}"
}
# Leaves out a block whose digest is in $blocks, because the caller has it.
report_hosts_file() {
  local text stat modified changed
  ! find_stat /etc/hosts || [[ $stat =~ ^stat\ [0-7]*[4-7]\  ]] || say hosts-unreadable 1
  if [[ $digests =~ hosts-block\ ([0-9a-f]{64}) && ,$blocks, = *,"${BASH_REMATCH[1]}",* ]]; then
    say_text before-hosts-block "$before_block"
    say_text after-hosts-block "$after_block"
  elif read_text /etc/hosts 1; then
    say_parts /etc/hosts /etc/hosts
  fi
}
# Prints "changed FILE" for each file that the kubelet reads and that differs from Mainstay's record, and the difference.
report_edits() {
  local text recorded file
  read_text /etc/mainstay/kubelet-reads && [ -n "$text" ] && recorded=$text || return 0
  for file in "${kubelet_files[@]}"; do
    [[ $digests =~ kubelet-file\ ([0-9a-f]{64})\ "$file" && $recorded != *"${BASH_REMATCH[1]}  $file"* ]] || continue
    say changed "$file"
    say_text "diff $file" "$(diff "$kubelet_read/${file##*/}" "$file" 2> /dev/null | grep '^[<>]' | cut -c1-200 | head -n 50)"
  done
}
# Prints "server NAME URL" for each kubeconfig.
report_kubeconfigs() {
  local file text server
  for file in /etc/kubernetes/*.conf; do
    read_text "$file" || continue
    file=${file##*/} server=''
    [[ ! $'\n'$text =~ $'\n'\ *server:\ ([^$'\n']*) ]] || server=${BASH_REMATCH[1]}
    say server "${file%.conf} $server"
  done
}
# Prints "trace PATH" for what a cluster or an unfinished operation has left.
report_traces() {
  local text
  say_existing trace /etc/kubernetes/{kubelet.conf,admin.conf,pki/ca.key} $manifests/{etcd,kube-apiserver}.yaml /var/lib/etcd/member \
    /etc/rancher/{k3s,rke2} /var/lib/k0s /var/snap/microk8s /var/lib/mainstay/{ca-rotation,etcd-restore/hold}
  [ ! -e /etc/kubernetes/kubelet.conf ] || [ ! -s $unmanaged ] || say trace $unmanaged
  ! compgen -G '/var/lib/mainstay/retired/*.yaml' > /dev/null || say trace /var/lib/mainstay/retired
  [ ! -e /run/mainstay/drill/fault ] || say trace /run/mainstay/drill
  say_files /var/lib/mainstay/{upgrade/version,etcd-restore/state}
}
