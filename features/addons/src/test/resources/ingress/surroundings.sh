#!/bin/bash
# Prepares the current directory and the network of an API server for Traefik, Pebble and CoreDNS.
# Arguments: Traefik's image, CoreDNS's image, the archives of lego and of the masters' Java runtime.
# An EndpointSlice cannot have a loopback address.
ip address add 192.0.2.1/32 dev lo
ip address add 192.0.2.53/32 dev lo
echo 'nameserver 127.0.0.1' > /etc/resolv.conf

for image in "$1" "$2"; do
  mkdir image
  tar -xf "$image" -C image
  # Only one of the blobs is a layer with the program.
  for blob in image/blobs/sha256/*; do tar -xf "$blob" -C /usr/local/bin --transform 's|.*/||' --no-anchored traefik coredns 2> /dev/null || true; done
  rm -r image
done
mkdir /usr/local/lib/mainstay/{lego,java}
tar -xf "$4" -C /usr/local/lib/mainstay/java
tar -xf "$3" -C /usr/local/lib/mainstay/lego

# The resolver remembers a missing name for half an hour.
cat > Corefile << 'EOF'
example.test {
  bind 192.0.2.53
  file zone {
    reload 1s
  }
}
. {
  bind 127.0.0.1
  cache 1800
  forward . 192.0.2.53
}
EOF
cat > zone << 'EOF'
$ORIGIN example.test.
$TTL 1800
@ SOA ns admin 1 1800 1800 1800 1800
@ NS ns
ns A 192.0.2.53
m1 A 192.0.2.1
acme A 192.0.2.1
staging A 192.0.2.1
EOF

openssl req -config /dev/null -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=pebble \
  -addext subjectAltName=DNS:acme.example.test,DNS:staging.example.test -keyout pebble.key -out pebble.pem
cat > pebble.json << 'EOF'
{"pebble": {"listenAddress": ":14000", "certificate": "pebble.pem", "privateKey": "pebble.key", "httpPort": 80, "tlsPort": 443,
  "profiles": {"default": {"validityPeriod": 7776000}}}}
EOF

port=9000
for name in shop blog; do
  port=$((port + 1))
  mkdir $name
  echo $name > $name/index.html
  kubectl create namespace $name
  kubectl -n $name create service clusterip app --tcp 80
  kubectl -n $name create -f - << EOF
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: app, labels: {kubernetes.io/service-name: app}}
addressType: IPv4
endpoints: [{addresses: [192.0.2.1], conditions: {ready: true, serving: true}}]
ports: [{name: "80", port: $port}]
EOF
done
