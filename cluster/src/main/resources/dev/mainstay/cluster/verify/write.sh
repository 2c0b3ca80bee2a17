# Writes a file to the volume of pod $2 in namespace $1 as the pod's user, and reads it back.
# Needs: test-pods
pid=$(process_of_pod "$1" "$2")
# shellcheck disable=SC2016  # expanded by the inner shell
timeout 20 nsenter -t "$pid" -n -S 65535 -G 65535 \
  bash -c 'echo test > "$1" && sync -d "$1" && [ "$(< "$1")" = test ] && rm "$1"' - "/proc/$pid/root/data/mainstay-verify"
