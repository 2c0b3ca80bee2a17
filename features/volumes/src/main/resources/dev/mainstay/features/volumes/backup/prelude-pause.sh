# Pauses containers for a limited time.

# Pauses the containers $2..., prints "paused", and resumes them when standard input has a line or ends. After $1 milliseconds, it resumes
# them by itself, and exits with 124. It exits with 0 only if all of them were paused until that line.
hold_pause() {
  local limit=$1 id end left ctr status=0
  paused=("${@:2}")
  ctr="timeout 10 $(command -v ctr) -n k8s.io tasks"
  # A timer resumes each container even if this script is killed. It tries until containerd confirms that the container is not paused.
  for id in "${paused[@]}"; do
    systemd-run --quiet --collect --unit "mainstay-resume-$id" --on-active "$((limit + 1000 + 250 * ${#paused[@]}))ms" \
      --timer-property AccuracySec=10ms /bin/bash -o pipefail -c \
      "until $ctr resume $id || $ctr list | awk '/^$id .*(PAUS|UNKNOWN)/ {exit 1}'; do sleep 1; done"
  done
  trap 'resume_paused; exit 1' HUP INT TERM PIPE
  end=$((${EPOCHREALTIME/[.,]/} / 1000 + limit))
  if on_each_paused pause "$limit"; then
    left=$((end - ${EPOCHREALTIME/[.,]/} / 1000))
    left=$((left < 1 ? 1 : left > limit ? limit : left))
    echo paused
    read -r -t "$(in_seconds $left)" _ || status=$(($? > 128 ? 124 : 1))
  else
    status=1
  fi
  resume_paused || [ $status != 0 ] || status=1
  exit $status
}

in_seconds() { printf %d.%03d $(($1 / 1000)) $(($1 % 1000)); }

# Runs the ctr command $1 for all containers in parallel, for at most $2 milliseconds.
on_each_paused() {
  local id job jobs=() status=0
  for id in "${paused[@]}"; do
    CONTAINERD_SUPPRESS_DEPRECATION_WARNINGS=true timeout "$(in_seconds "$2")" ctr -n k8s.io tasks "$1" "$id" >&2 &
    jobs+=($!)
  done
  for job in "${jobs[@]}"; do wait "$job" || status=1; done
  return $status
}

# After a failure, the timers try again.
resume_paused() {
  local id
  on_each_paused resume 10000 || return 1
  for id in "${paused[@]}"; do systemctl stop "mainstay-resume-$id.timer" 2> /dev/null || true; done
}
