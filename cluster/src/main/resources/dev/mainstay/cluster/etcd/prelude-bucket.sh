# Sends requests to the S3 bucket for etcd backups. This prelude is also part of the backup script on masters.
# Needs: node
# The settings and the credentials, one "KEY VALUE" line each. Only root can read the file.
bucket_settings=/etc/mainstay/etcd-bucket.conf
# The outcome of the last upload: 1 or 0, the time of the newest backup in the bucket or -, and the reason for a failure.
upload_state=/var/lib/mainstay/etcd-upload
# Reads the settings in file $1. $2: a private directory for temporary files.
open_bucket() {
  local key value file
  bucket_work=$2 bucket_ca=''
  while read -r key value; do
    case $key in
      bucket) bucket_url=$value ;;
      prefix) bucket_prefix=$value ;;
      region) bucket_region=$value ;;
      user) bucket_user=$value ;;
      ca) bucket_ca=$2/ca.pem && base64 -d <<< "$value" > "$bucket_ca" ;;
    esac
  done < "$1"
  # The bundled curl knows only where Debian keeps its CA certificates.
  for file in /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem \
    /etc/ssl/ca-bundle.pem /etc/ssl/cert.pem; do
    [ -n "$bucket_ca" ] || [ ! -s $file ] || bucket_ca=$file
  done
  # The ID keeps a new cluster with the same name from deleting the backups of the old one.
  bucket_own=$(identity cluster)-$(identity clusterId | cut -c1-8)-
}
# Sends a signed request, and saves the response in $bucket_work/response. $1: the action, for the error message. Then curl's arguments.
# The credentials reach curl through a pipe. The host's own curl may be too old to sign requests.
bucket_request() {
  local action=$1 status reason
  shift
  rm -f "$bucket_work/response"
  if status=$(OPENSSL_CONF=/dev/null /usr/local/lib/mainstay/tools/libexec/curl -q -sS -g --noproxy '*' --proto =http,https \
    --config <(printf 'user = "%s"\n' "$bucket_user") --aws-sigv4 "aws:amz:$bucket_region:s3" ${bucket_ca:+--cacert "$bucket_ca"} \
    --connect-timeout 10 --speed-limit 1 --speed-time 60 --retry 2 -o "$bucket_work/response" -w '%{http_code}' "$@" 2> "$bucket_work/error"); then
    [[ $status != 2* ]] || return 0
    # The rest of the response may quote the access key.
    reason="HTTP $status$(sed -n 's|.*<Code>\([A-Za-z0-9]*\)</Code>.*| \1|p' "$bucket_work/response" 2> /dev/null | head -n 1)"
  else
    reason=$(grep '^curl: ' "$bucket_work/error" || cat "$bucket_work/error")
    reason=${reason##*$'\n'}
  fi
  fail bucket-request-failed "cannot $action $bucket_url/$bucket_prefix: $reason"
}
# Uploads file $1 as object $2. The server verifies both checksums; buckets with Object Lock require the second one.
bucket_put() {
  local sha256 md5
  sha256=$(sha256sum < "$1" | cut -d' ' -f1)
  md5=$(printf '%b' "$(md5sum < "$1" | cut -c1-32 | sed 's/../\\x&/g')" | base64)
  bucket_request "write to" -T "$1" -H "x-amz-content-sha256: $sha256" -H "Content-MD5: $md5" "$bucket_url/$bucket_prefix$2"
}
bucket_get() { bucket_request "read from" "$bucket_url/$bucket_prefix$1"; }
bucket_delete() { bucket_request "delete from" -X DELETE "$bucket_url/$bucket_prefix$1"; }
# Prints the names of the objects that start with $1, without the bucket's prefix.
# curl before 8.19 signs a plus sign in a query incorrectly, and continuation tokens contain them. A page therefore starts after a plain name.
bucket_list() {
  local after='' last
  while :; do
    bucket_request list --url-query list-type=2 --url-query "prefix=$bucket_prefix$1" ${after:+--url-query "start-after=$bucket_prefix$after"} "$bucket_url"
    grep -q '<ListBucketResult' "$bucket_work/response" || fail bucket-request-failed "cannot list $bucket_url/$bucket_prefix: the response is not an S3 listing"
    grep -o "<Key>${bucket_prefix}[^<]*" "$bucket_work/response" | cut -c$((${#bucket_prefix} + 6))- | tee "$bucket_work/page"
    grep -q '<IsTruncated>true<' "$bucket_work/response" || break
    last=$(sed -n '\|^[A-Za-z0-9._/-]*$|p' "$bucket_work/page" | tail -n 1)
    [ "${last:-$after}" != "$after" ] || fail bucket-request-failed "cannot list $bucket_url/$bucket_prefix: the listing does not advance to its next page"
    after=$last
  done
}
