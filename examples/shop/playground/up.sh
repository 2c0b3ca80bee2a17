#!/bin/bash
# Prepares the playground `shop` for docs/tutorial.md, without an account or the internet. It needs root and Go.
# The host `services` gets Pebble as the ACME server, Pebble's DNS server, and two S3 servers. `mainstay playground down --name shop`
# removes everything.
set -euo pipefail
example=$(cd "$(dirname "$0")/.." && pwd)
root=$example/../..
PATH=$PATH:/usr/sbin:/usr/local/go/bin
. "$root/dev/build.sh"
. "$root/dev/test-tools.sh"
mainstay() { "${MAINSTAY:-$root/mainstay}" "$@"; }
on_services() { mainstay playground exec --name shop services -- sh -ec "$1"; }

directory=${XDG_DATA_HOME:-$HOME/.local/share}/mainstay/playground/shop
[ ! -e "$directory" ] || { echo "The playground shop exists. To start again, first run: mainstay playground down --name shop" >&2; exit 1; }

# Prints the archive of the image example.test/$1:$2, which the script $3 builds once.
cached_image() {
  local script=$example/playground/$3 archive
  archive=$TOOLS/$1-$2-$(sha256sum < "$script" | cut -c1-12).tar
  [ -e "$archive" ] || bash "$script" "example.test/$1:$2" "$archive" >&2 || return
  echo "$archive"
}

find_tool age-keygen age "to create a key for the backups"
find_tool openssl openssl "to create certificates"
find_tool curl curl "to test the shop"
find_s3_server
pebble=$TOOLS/pebble-2.10.3
[ -x "$pebble/pebble-challtestsrv" ] || GOBIN=$pebble CGO_ENABLED=0 go install github.com/letsencrypt/pebble/v2/cmd/...@v2.10.3
mainstay playground up --name shop --provider --hosts-only > /dev/null
postgres=$(cached_image postgresql 15 postgres-image.sh)
operator=$(cached_image cloudnative-pg 1.31.0 operator-image.sh)

cd "$directory"
services=$(mainstay playground add --name shop services | sed -n 's/^ *services: //p')
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 365 -subj /CN=pebble -addext "subjectAltName=IP:$services" \
  -keyout pebble.key -out pebble.pem 2> /dev/null
cat > pebble.json << JSON
{"pebble": {"listenAddress": ":14000", "managementListenAddress": ":15000", "certificate": "/srv/pebble.pem", "privateKey": "/srv/pebble.key",
  "httpPort": 80, "tlsPort": 443, "profiles": {"default": {"validityPeriod": 7776000}}}}
JSON
tar -ch pebble.{key,pem,json} -C "$pebble" pebble pebble-challtestsrv -C "$(dirname "$(command -v rclone)")" rclone | on_services "
  tar -xC /srv
  mkdir -p /srv/etcd/shop-etcd /srv/s3/shop-volumes
  systemd-run -q -u dns /srv/pebble-challtestsrv -dnsserver :53 -defaultIPv4= -defaultIPv6= -doh= -http01= -https01= -tlsalpn01=
  systemd-run -q -u pebble -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_AUTHZREUSE=0 /srv/pebble -config /srv/pebble.json -dnsserver 127.0.0.1:53
  systemd-run -q -u s3 /srv/rclone --config /dev/null serve s3 /srv/s3 --addr :9000 --auth-key volumes,playground
  systemd-run -q -u s3-etcd /srv/rclone --config /dev/null serve s3 /srv/etcd --addr :9001 --auth-key etcd,playground"
curl -fs --noproxy '*' --retry 10 --retry-connrefused --cacert pebble.pem "https://$services:15000/roots/0" -o pebble-root.pem ||
  { echo "Pebble has not started. To see why, run: mainstay playground exec --name shop services -- journalctl -u pebble" >&2; exit 1; }
echo "nameserver $services" > resolv.conf

bash "$example/app/image.sh" shop.tar "$(go env GOARCH)"
age-keygen -o backup.key 2> /dev/null
for file in database.yaml shop.yaml operator-on-masters.yaml; do
  sed 's|ghcr.io/cloudnative-pg/postgresql:17-standard-trixie|example.test/postgresql:15|; s|shop.example.com|shop.example.test|' "$example/$file" > $file
done
sed 's|ghcr.io/cloudnative-pg/cloudnative-pg:|example.test/cloudnative-pg:|; s|imagePullPolicy: Always|imagePullPolicy: IfNotPresent|' \
  "$operator.yaml" > cnpg.yaml

# The playground's own file has the settings for its hosts, and its provider. That program cannot run on the masters.
own=$(sed '/^provider:/,$d; /^#/d; /^name:/d; /^kubernetes:/d' cluster.yaml)
id=$(grep '^  id:' cluster.yaml)
sed "s|^  hetzner: .*|  command: provider\n$id|
  s|^  machine: .*|  machine: {type: small, locations: [a, b, c], image: debian-12}|
  /^  runOn:/d; /^  alerts:/d
  s|after: 5m|after: 30s|; s|downAfter: 10m|downAfter: 1m, keepPaidHour: false|
  s|recipient: .*|recipient: $(age-keygen -y backup.key)|
  s|https://s3.example.com/shop-etcd|http://$services:9001/shop-etcd|
  s|https://s3.example.com|http://$services:9000|
  s|{env: ETCD_S3_KEY}|etcd|; s|{env: VOLUMES_S3_KEY}|volumes|; s|{env: [A-Z3_]*}|playground|
  s|shop.example.com|shop.example.test|
  s|NAME@YOUR-DOMAIN|ops@example.test\n      server: https://$services:14000/dir\n      ca: pebble.pem|
  s|manifests: {url: .*|manifests: cnpg.yaml\n    images: [$operator, $postgres]|" "$example/cluster.yaml" > cluster.yaml
printf '\n%s\n%s\n' 'host: {files: {/etc/resolv.conf: resolv.conf}}' "$own" >> cluster.yaml

cat > set-record << SCRIPT
#!/bin/sh
# Replaces the DNS record of the name \$1 with the address \$2.
curl -fsS --noproxy '*' -d "{\\"host\\": \\"\$1\\"}" http://$services:8055/clear-a &&
  curl -fsS --noproxy '*' -d "{\\"host\\": \\"\$1\\", \\"addresses\\": [\\"\$2\\"]}" http://$services:8055/add-a
SCRIPT
chmod +x set-record
echo "The playground is ready. Continue in $directory."
