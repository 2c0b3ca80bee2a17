#!/usr/bin/env bash
# Plans or applies the files of the current Git directory through the API of "mainstay serve". It needs curl and jq.
#   change.sh plan    stores the files as a revision and prints the plan. The run then awaits approval.
#   change.sh apply   approves the run that was planned for exactly these files, and waits for its result.
# Set MAINSTAY_URL, MAINSTAY_TOKEN and MAINSTAY_CLUSTER. If the cluster requires a second person, also set:
#   MAINSTAY_AUTHORS    for plan: who wrote the change, separated by spaces
#   MAINSTAY_APPROVER   for apply: who merged it
#   MAINSTAY_USERS      optional: a JSON object that maps those names to user names of the server
set -euo pipefail
shopt -s inherit_errexit

# Files from a pull request must not pass for a repository with its own configuration.
git() { command git -c safe.bareRepository=explicit "$@"; }

api() {
  local method=$1 path=$2 response
  # The token stays out of the command line.
  response=$(curl -sS --fail-with-body -X "$method" -H @<(printf 'Authorization: Bearer %s' "$MAINSTAY_TOKEN") -H 'Content-Type: application/json' \
    "${@:3}" "$MAINSTAY_URL/api/v1/clusters/$MAINSTAY_CLUSTER$path") || { echo "$response" >&2; return 1; }
  echo "$response"
}

# Prints a request with the content of each tracked file in base64, by its path.
files() {
  local top path
  top=$(git rev-parse --show-toplevel)
  git ls-files -z | while IFS= read -r -d '' path; do
    # A link in a pull request must not upload a file of the CI machine.
    [[ $(realpath "./$path") = "$top"/* ]] || { echo "$path links to a file outside the repository." >&2; exit 1; }
    base64 -w0 "./$path" | jq -Rs --arg path "$path" '{($path): .}'
  done | jq -s '{binaryFiles: add}'
}

# Prints the server's names for the people in $1, as a JSON array.
users() { jq -n --arg names "$1" --argjson users "${MAINSTAY_USERS:-null}" '$names | split(" ") | map(select(. != "") | $users[.] // .)'; }

# Prints run $1 when its state no longer matches the pattern $2.
wait_while() {
  local run
  while run=$(api GET "/runs/$1"); [[ $(jq -r .run.state <<< "$run") =~ $2 ]]; do sleep 1; done
  echo "$run"
}

plan() {
  local request authors number run
  request=$(files)
  authors=$(users "${MAINSTAY_AUTHORS:-}")
  number=$(jq --arg message "$(git log -1 --format=%s)" --argjson authors "$authors" '. + {message: $message[:200], authors: $authors}' <<< "$request" |
    api POST /changes -d @- | jq .number)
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
  local request revisions approver number
  request=$(files)
  revisions=$(api POST /validate -d @- <<< "$request" | jq .revisions)
  approver=$(users "${MAINSTAY_APPROVER:-}")
  # A run with options, or one that only repairs drift, does not come from the merged change.
  number=$(api GET /runs | jq --argjson revisions "$revisions" 'first(.runs[] | select(.state == "awaiting-approval" and .request.kind == "apply")
    | select(.revision != .baseRevision and IN(.revision; $revisions[]) and (.request | .replace + .reboot == [] and .trust == {})) | .number)')
  if [ -n "$number" ]; then
    if [ "$approver" = '[]' ] && [ "$(api GET '' | jq .needsSecondPerson)" != false ]; then
      echo "The cluster requires a second person. Set MAINSTAY_APPROVER." >&2
      return 1
    fi
    # A plan that removes a node needs the cluster's name, so the server refuses it here. Approve such a plan on its page.
    api GET "/runs/$number" | jq --argjson approver "$approver" '{digest: .review.digest, onBehalfOf: ($approver[0] // "")}' |
      api POST "/runs/$number/approve" -d @- > /dev/null
    finish "$number"
    return
  fi
  api GET '' | jq -e --argjson revisions "$revisions" 'IN(.revision; $revisions[])' > /dev/null ||
    { echo "No plan for these files awaits approval. Plan them again." >&2; return 1; }
  # The files may be current because a run of them has started and then failed.
  number=$(api POST /runs -d '{"kind": "apply"}' | jq .number)
  finish "$number"
}

case ${1:-} in
  plan | apply) "$1" ;;
  *) echo "usage: change.sh plan|apply" >&2; exit 2 ;;
esac
