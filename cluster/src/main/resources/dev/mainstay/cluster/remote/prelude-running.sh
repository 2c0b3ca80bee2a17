# Finds out what the control plane's static pods actually run. That can differ from their manifests: the kubelet reads every file in the
# manifest directory, and runs only one of several files that define the same pod.
# Needs: node
# Sets $image to the image that process $1 was started from, as its pod names it; to nothing if containerd has no record of it.
find_image_of_process() {
  local text='' pattern='"io.kubernetes.cri.image-name":"([^"]*)"'
  image=
  { read -r -d "" text < "/proc/$1/cgroup"; } 2> /dev/null || true
  [[ $text =~ [0-9a-f]{64} ]] || return 0
  { read -r -d "" text < "/run/containerd/io.containerd.runtime.v2.task/k8s.io/${BASH_REMATCH[0]}/config.json"; } 2> /dev/null || true
  [[ ! $text =~ $pattern ]] || image=${BASH_REMATCH[1]}
}
# Prints how the running component $1 differs from its manifest, in image or flags. Prints nothing if it matches or does not run.
running_difference() {
  local manifest=/etc/kubernetes/manifests/$1.yaml pid wanted image running flags
  pid=$(static_process "$1")
  [ -n "$pid" ] || return 0
  wanted=$(kubectl patch --local -f "$manifest" --type merge -p '{}' \
    -o go-template='{{with index .spec.containers 0}}{{.image}}{{"\n"}}{{range .command}}{{.}}{{"\n"}}{{end}}{{range .args}}{{.}}{{"\n"}}{{end}}{{end}}' 2> /dev/null) || return 0
  running=$(tr '\0' '\n' < "/proc/$pid/cmdline" 2> /dev/null) || return 0
  [ -n "$wanted" ] && [ -n "$running" ] || return 0
  find_image_of_process "$pid"
  if [ -n "$image" ] && [ "$image" != "${wanted%%$'\n'*}" ]; then
    echo "$1 runs the image $image, but $manifest specifies ${wanted%%$'\n'*}"
    return 0
  fi
  # The kubelet expands $(NAME) in a flag, so such a flag is not compared.
  flags=$({ sed 's/^/wanted /' <<< "$wanted"; sed 's/^/running /' <<< "$running"; } | awk '
    $2 ~ /^--/ {flag = substr($0, length($1) + 2); name[flag] = $2; sub(/=.*/, "", name[flag]); seen[$1, flag]; if (index(flag, "$(")) expanded[name[flag]]}
    END {for (flag in name) if (!(name[flag] in expanded) && (("wanted", flag) in seen) != (("running", flag) in seen)) print name[flag]}' | sort -u | paste -sd ' ')
  [ -z "$flags" ] || echo "$1 runs with different flags than $manifest specifies: $flags"
}
# Fails unless the components $@ run as their manifests specify.
verify_running() {
  local component differences deadline=$((SECONDS + 20))
  while differences=$(for component; do running_difference "$component" & done; wait) && [ -n "$differences" ]; do
    [ $SECONDS -lt $deadline ] || fail static-pod-overridden "$differences
another file in /etc/kubernetes/manifests may define the same pod: $(find /etc/kubernetes/manifests -mindepth 1 -maxdepth 1 ! -name '.*' -printf '%f\n' | sort | paste -sd ' ')"
    sleep 1
  done
}
