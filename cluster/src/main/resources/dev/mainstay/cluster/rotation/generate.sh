# Generates the new CAs on this master, unless it has them. Nothing uses them yet. $1: their validity in seconds. $2: "yes" to generate a
# service account key too.
# Needs: rotation/state step-lock
one_at_a_time
[ ! -d $rotation ] || exit 0
validity=$1 work=$rotation.part
rm -rf $work
mkdir -m 700 $work
mkdir -p $work/{old,new}/etcd $work/openssl
trap 'rm -rf $work' EXIT
cat > $work/openssl/config << CONFIG
[req]
distinguished_name = subject
[subject]
commonName = supplied
[ca]
default_ca = issuer
[issuer]
database = $work/openssl/index
serial = $work/openssl/serial
new_certs_dir = $work/openssl
unique_subject = no
default_md = sha256
policy = subject
x509_extensions = extensions
[extensions]
basicConstraints = critical, CA:TRUE
keyUsage = critical, digitalSignature, keyEncipherment, keyCertSign
subjectKeyIdentifier = hash
authorityKeyIdentifier = keyid
CONFIG
: > $work/openssl/index
quietly() { "$@" 2> $work/openssl/errors || die "$1 failed: $(tail -n 3 $work/openssl/errors)"; }
generate_key() { (umask 077 && quietly openssl ecparam -name prime256v1 -genkey -noout -out "$1"); }
# Prints a CA certificate for the request in file $1. $2...: the options that name the signer. It is backdated, as kubeadm's are.
issue_ca() {
  openssl rand -hex 16 > $work/openssl/serial
  quietly openssl ca -batch -notext -config $work/openssl/config -startdate "$(date -u -d '5 minutes ago' +%Y%m%d%H%M%SZ)" \
    -enddate "$(date -u -d "$validity seconds" +%Y%m%d%H%M%SZ)" -in "$@"
}
for ca in "${all_cas[@]}"; do
  cp -pL "$pki/$ca".{crt,key} "$(dirname "$work/old/$ca")"
  case $ca in ca) name=kubernetes ;; *) name=${ca/\//-} ;; esac
  generate_key "$work/new/$ca.key"
  # Some TLS libraries confuse two CAs that have the same name.
  quietly openssl req -new -config $work/openssl/config -key "$work/new/$ca.key" -subj "/CN=$name-$EPOCHSECONDS" -out "$work/openssl/$name.csr"
  issue_ca "$work/openssl/$name.csr" -selfsign -keyfile "$work/new/$ca.key" > "$work/new/$ca.crt"
done
issue_ca $work/openssl/kubernetes.csr -cert $pki/ca.crt -keyfile $pki/ca.key > $work/new/cross-ca.pem
if [ -s $pki/cross-ca.pem ]; then
  # Pods may be older than the previous rotation. The chain is limited to five certificates.
  cp -p $pki/cross-ca.pem $work/old
  awk '/^-----BEGIN / && ++count > 4 {exit} {print}' $pki/cross-ca.pem >> $work/new/cross-ca.pem
fi
if [ "$2" = yes ]; then
  cp -pL $pki/sa.{key,pub} $work/old
  # The algorithm of the tokens stays the same, because their consumers may support only that one.
  if grep -q 'BEGIN EC ' $pki/sa.key; then generate_key $work/new/sa.key; else (umask 077 && quietly openssl genrsa -out $work/new/sa.key 2048); fi
  quietly openssl pkey -in $work/new/sa.key -pubout -out $work/new/sa.pub
fi
rm -r $work/openssl
for aspect in trust signer kubelet; do echo old > $work/$aspect; done
sync -f $work
mv -T $work $rotation
