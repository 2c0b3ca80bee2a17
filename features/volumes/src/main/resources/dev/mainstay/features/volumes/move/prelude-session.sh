# The TLS session between the two nodes of a move. Each node generates its own key in memory, and trusts only the other's certificate.
# Needs: volumes/transfer
session=/run/mainstay/volume-move
rsync=${tools%/*}/rsync/bin/rsync
# The firewall opens this port between nodes.
port=7446
tls="cert=$session/certificate,key=$session/key,cafile=$session/peer,verify=1,commonname=mainstay-volume,min-version=TLS1.3"
tls+=,nodelay,keepalive,keepidle=10,keepintvl=5,keepcnt=4
export OPENSSL_CONF=/dev/null

# Replaces any earlier session, and prints the new certificate. The other node's clock may be behind.
open_session() {
  systemctl stop mainstay-volume-move.service 2> /dev/null || true
  wait_for_earlier_copy
  rm -rf $session
  mkdir -m 700 $session
  "$tools/bin/openssl" req -x509 -quiet -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -noenc -subj /CN=mainstay-volume -days 3 \
    -not_before "$(date -u -d '1 hour ago' +%Y%m%d%H%M%SZ)" -keyout $session/key -out $session/certificate
  cat $session/certificate
}

# Runs the command $@ for at most as long as the certificate is valid, and then deletes the key.
keep_session() {
  systemd-run --quiet --collect --unit mainstay-volume-move --property RuntimeMaxSec=3d --property TimeoutStopSec=2s \
    --property "ExecStopPost=/bin/rm -rf $session" --setenv OPENSSL_CONF=/dev/null "$@" 7>&-
}
