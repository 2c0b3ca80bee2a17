#!/usr/bin/env bash
# Plans or applies the files of the current Git directory through the API of "mainstay serve". It needs curl and jq.
#   change.sh plan    stores the files as a revision and prints the plan. The run then awaits approval.
#   change.sh apply   approves the run that was planned for exactly these files, and waits for its result.
# Set MAINSTAY_URL, MAINSTAY_TOKEN and MAINSTAY_CLUSTER.
set -euo pipefail
shopt -s inherit_errexit

api() {
  local method=$1 path=$2
  # The token stays out of the command line.
  curl -sS --fail-with-body -X "$method" -H @<(printf 'Authorization: Bearer %s' "$MAINSTAY_TOKEN") -H 'Content-Type: application/json' \
    "${@:3}" "$MAINSTAY_URL/api/v1/clusters/$MAINSTAY_CLUSTER$path" > "$response" || { cat "$response" >&2; return 1; }
  cat "$response"
}

# Prints the content of each tracked file in base64, by its path.
files() {
  git ls-files -z | while IFS= read -r -d '' path; do base64 -w0 "./$path" | jq -Rs --arg path "$path" '{($path): .}'; done | jq -sS add
}

files_of_revision() { api GET "/revisions/$1" | jq -S '(.files | map_values(@base64)) + .binaryFiles'; }

# Prints run $1 when its state no longer matches the pattern $2.
wait_while() {
  local run
  while run=$(api GET "/runs/$1"); [[ $(jq -r .run.state <<< "$run") =~ $2 ]]; do sleep 1; done
  echo "$run"
}

plan() {
  local number run
  number=$(files | jq --arg message "$(git log -1 --format=%s)" '{binaryFiles: ., message: $message[:200]}' | api POST /changes -d @- | jq .number)
  run=$(wait_while "$number" planning)
  jq -r '.run.message, .review.danger // empty, (.review.plan.phases[]?.steps[] | "\(.id): \(.what)")' <<< "$run"
  echo "$MAINSTAY_URL/clusters/$MAINSTAY_CLUSTER/runs/$number"
  jq -e '.run.state == "awaiting-approval" or .run.state == "succeeded"' <<< "$run" > /dev/null
}

# Waits for run $1, and succeeds if it does and leaves no work.
finish() {
  local run
  run=$(wait_while "$1" 'planning|queued|running')
  jq -r '.log[].line, "\(.run.state): \(.run.message)"' <<< "$run"
  jq -e '.run.state == "succeeded"' <<< "$run" > /dev/null
  api GET /runs | jq -e --argjson run "$(jq .run <<< "$run")" 'all(.runs[]; .number <= $run.number or .revision != $run.revision
    or .request.kind != "apply" or .state == "succeeded")' > /dev/null ||
    { echo "This change needs another plan. Approve it at $MAINSTAY_URL/clusters/$MAINSTAY_CLUSTER/runs." >&2; return 1; }
}

apply() {
  local wanted runs number revision
  wanted=$(files)
  runs=$(api GET /runs | jq -r '.runs[] | select(.state == "awaiting-approval" and .request.kind == "apply")
    | select(.request | .replace + .reboot == [] and .trust == {}) | "\(.number) \(.revision)"')
  while read -r number revision; do
    [ -n "$number" ] && [ "$(files_of_revision "$revision")" = "$wanted" ] || continue
    # A plan that removes a node needs the cluster's name, so the server refuses it here. Approve such a plan on its page.
    api GET "/runs/$number" | jq '{digest: .review.digest}' | api POST "/runs/$number/approve" -d @- > /dev/null
    finish "$number"
    return
  done <<< "$runs"
  revision=$(api GET '' | jq .revision)
  [ "$(files_of_revision "$revision")" = "$wanted" ] || { echo "No plan for these files awaits approval. Plan them again." >&2; return 1; }
  # The files may be current because a run of them has started and then failed.
  number=$(api POST /runs -d '{"kind": "apply"}' | jq .number)
  finish "$number"
}

response=$(mktemp)
trap 'rm -f "$response"' EXIT
case ${1:-} in
  plan | apply) "$1" ;;
  *) echo "usage: change.sh plan|apply" >&2; exit 2 ;;
esac
