#!/usr/bin/env bash
# Tries a real provider: creates four servers and an ingress, replaces a master, and deletes everything. This costs money, so each of these asks first.
# The replacement needs a fifth server for a few minutes. A new Hetzner account may be limited to five.
# The servers get your default SSH key, such as ~/.ssh/id_ed25519.
#   HCLOUD_TOKEN=... examples/providers/try.sh hetzner
# EXPOSE is `provider` (a load balancer; the default for Hetzner) or `nodes`. With DOMAIN and EMAIL, the trial also orders a certificate
# from the staging server of Let's Encrypt. ACME_SERVER names another one.
# Further arguments are those of `mainstay init`. MAINSTAY is the program, if that is not on the PATH.
set -eu
file=$(mktemp -d)/cluster.yaml
run() { "${MAINSTAY:-mainstay}" "$@" -f "$file"; }
run init --provider "$@"
sed -i.template -e "s/^name: .*/name: trial-$RANDOM/" -e 's/^  w: {count: .*/  w: {count: 1}/' "$file"
[ "$1" = hetzner ] || : "${EXPOSE:=nodes}"
https=${DOMAIN:+", https: {email: ${EMAIL:?}, domains: [$DOMAIN], server: '${ACME_SERVER:-https://acme-staging-v02.api.letsencrypt.org/directory}'}"}
printf '\naddons:\n  ingress: {expose: %s%s}\n' "${EXPOSE:-provider}" "$https" >> "$file"
trap 'run destroy || echo "Servers may be left. To delete them, run: mainstay destroy -f $file"' EXIT
run apply
run apply --replace m1
run verify
address=$(run plan 2>&1 | sed -nE 's/^( .*  A  |The ingress listens at )([0-9.]+)(,.*)?$/\2/p' | head -n 1)
echo "The ingress should respond with 404, because no route exists."
curl -s --max-time 10 -o /dev/null -w '%{http_code}\n' "http://$address/" | grep -x 404
if [ -n "${DOMAIN:-}" ]; then
  read -rp "Create the DNS record $DOMAIN A $address. Wait five minutes for the certificate, and press Enter. "
  run status
  openssl s_client -connect "$address:443" -servername "$DOMAIN" < /dev/null 2> /dev/null | openssl x509 -noout -issuer -dates -checkhost "$DOMAIN"
fi
