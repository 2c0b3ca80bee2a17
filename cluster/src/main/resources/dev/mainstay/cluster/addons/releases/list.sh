# Prints the Secrets of the releases that Mainstay installed, except for superseded revisions.
# Needs: observe/api
api_timeout=20 api_fetch '/api/v1/secrets?labelSelector=owner%3Dhelm%2Cmainstay.dev%2Faddon%3Dtrue%2Cstatus%21%3Dsuperseded' "$answers/releases" ||
  die "the API server did not list the Helm releases"
cat "$answers/releases"
