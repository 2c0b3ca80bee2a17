# Inspects CertificateSigningRequests (CSRs) of kubelets. Nodes write them, so nothing in them is trusted. The class ServingRequests applies
# the same rules during an apply. ServingRulesIT checks both against one table.
# Needs: node-names
# Prints IP address $1 as 8 or 32 upper-case hexadecimal digits.
address_hex() {
  local address=$1 fill='' colons groups
  case $address in
    *:*)
      colons=${address//[^:]/}
      while [ $((${#colons} + ${#fill} / 2)) -lt 8 ]; do fill+=:0; done
      address=${address/::/$fill:}
      IFS=: read -r -a groups <<< "${address/#:/0:}:"
      printf %04X "${groups[@]/#/0x0}"
      ;;
    *)
      IFS=. read -r -a groups <<< "$address"
      printf %02X "${groups[@]}"
      ;;
  esac
}
# Whether the address with the hexadecimal digits $1 is in the network $2, which is in CIDR notation.
is_in_network() {
  local network bits=${2#*/} digits
  network=$(address_hex "${2%/*}")
  digits=$((bits / 4))
  [ ${#1} = ${#network} ] && [ "${1:0:digits}" = "${network:0:digits}" ] &&
    [ $((0x0${1:digits:1} >> (4 - bits % 4))) = $((0x0${network:digits:1} >> (4 - bits % 4))) ]
}
# Prints "TAG VALUE" in hexadecimal for each alternative name of the request in file $1. The tag of a DNS name is 82, and that of an address
# is 87. The DER is parsed because a name can contain line breaks, which would forge lines in a text output. Fails if it is malformed.
requested_names() {
  local dump der length
  dump=$(openssl asn1parse -in "$1" 2> /dev/null) || return 1
  dump=$(grep -a -A 1 'Subject Alternative Name' <<< "$dump") || return 1
  [[ $dump =~ ^[^$'\n']*$'\n'[^$'\n']*\[HEX\ DUMP\]:30([0-7].|81..)([0-9A-F]*)$ ]] || return 1
  der=${BASH_REMATCH[2]}
  while [ -n "$der" ]; do
    # DNS names may be longer than 127 bytes, and their length then takes two bytes.
    [[ $der =~ ^(..)([0-7].|81..) ]] || return 1
    der=${der:${#BASH_REMATCH[0]}}
    length=$((2 * 0x${BASH_REMATCH[2]: -2}))
    echo "${BASH_REMATCH[1]} ${der:0:length}"
    der=${der:length}
  done
}
# Whether the request in file $1 has the subject of the kubelet of node $2.
has_subject_of_node() {
  [ "$(openssl req -in "$1" -noout -subject -nameopt RFC2253 2> /dev/null)" = "subject=CN=system:node:$2,O=system:nodes" ]
}
# Prints the names of the API server's certificate that node $1 must not have, because it could impersonate the API server with them. A
# master may have them. The configuration of the local proxy lists the API servers of the other masters.
reserved_names() {
  [ "$1" = "$(own_name)" ] || grep -qsF "@$1:6443" /etc/mainstay/haproxy.cfg ||
    openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -ext subjectAltName
}
# Whether the address with the hexadecimal digits $1 may belong to node $2, although /etc/hosts has another address for it. That is the case
# with dual-stack networking and behind NAT. $3: "NODE ADDRESS" for each address in the status of any Node. $4...: the pod and Service networks.
is_second_address() {
  local hex=$1 node=$2 reported=$3 network name address reserved own=''
  shift 3
  reserved=$(reserved_names "$node") || return 1
  for network in "$@" 127.0.0.0/8 ::1/128 ::ffff:0:0/96; do ! is_in_network "$hex" "$network" || return 1; done
  while read -r name address; do
    [ "$(address_hex "$address")" = "$hex" ] || continue
    [ "$name" = "$node" ] || return 1
    own=yes
  done < <(
    grep -E '^[^ ]+ ([0-9.]+|[0-9a-f]*:[0-9a-f:]*)$' <<< "$reported"
    cluster_nodes | awk '{print $2, $1}'
    grep -o 'IP Address:[^,]*' <<< "$reserved" | sed 's/^IP Address:/- /'
  )
  [ -n "$own" ]
}
# Whether the DNS name with the hexadecimal digits $1 may be one that a cloud controller manager gave to node $2. $3: as above. The class
# CloudNames applies the same rules.
is_cloud_name() {
  local name pattern reserved
  # Only clusters with a cloud provider have this file.
  [ -e /etc/mainstay/node-ip.sh ] && [[ $1 =~ ^(2[DE]|3[0-9]|6[1-9A-F]|7[0-9A])+$ ]] || return 1
  name=$(printf %b "$(sed 's/../\\x&/g' <<< "$1")")
  [[ ! $name =~ [.]$|(^|[.])(svc|pod)([.]|$) ]] || return 1
  [ "$(awk -v name="$name" 'NF == 2 && $2 == name {print $1}' <<< "$3" | sort -u)" = "$2" ] || return 1
  reserved=$(reserved_names "$2") || return 1
  while read -r pattern; do
    # shellcheck disable=SC2053  # the name may be a wildcard
    [[ $name != $pattern ]] || return 1
  done < <(grep -o 'DNS:[^,]*' <<< "$reserved" | cut -c5-)
}

# serving_objection FILE NODE REPORTED NETWORK...
# Prints why the request in FILE for a serving certificate must not be approved, or nothing. NODE made the request.
serving_objection() {
  local file=$1 node=$2 address names tag value
  shift 2
  address=$(cluster_nodes | awk -v node="$node" '$2 == node {print $1}')
  [ -n "$address" ] || { echo "the node is not in the cluster file"; return 0; }
  has_subject_of_node "$file" "$node" || { echo "it has the wrong subject"; return 0; }
  names=$(requested_names "$file") || { echo "it is malformed"; return 0; }
  while read -r tag value; do
    case $tag in
      82) if [ "${value,,}" = "$(printf %s "$node" | od -An -v -tx1 | tr -d ' \n')" ] || is_cloud_name "$value" "$node" "$1"; then continue; fi ;;
      87) if [ "$value" = "$(address_hex "$address")" ] || is_second_address "$value" "$node" "$@"; then continue; fi ;;
    esac
    echo "it requests a name or address that does not belong to the node"
    return 0
  done <<< "$names"
}
