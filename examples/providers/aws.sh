#!/usr/bin/env bash
# A provider program for EC2's default VPC. It needs jq and a configured AWS command line. See docs/reference/providers.md.
# Locations are availability zones, and the image is the ID of an AMI.
set -euo pipefail
request=$(cat)
exec 3>&1
errors=$(mktemp)
trap 'rm -f "$errors" "$errors.data"' EXIT

field() { jq -rc "$1" <<< "$request"; }
fail() { jq -n --arg code "$1" --arg message "$2" '{error: {$code, $message}}' >&3; exit 1; }
ec2() {
  aws ec2 --output json "$@" 2> "$errors" && return
  local code=refused
  case $(< "$errors") in
    *InsufficientInstanceCapacity*) code=sold-out ;;
    *VcpuLimitExceeded* | *InstanceLimitExceeded*) code=quota ;;
    *RequestLimitExceeded*) code=rate-limited ;;
    *'Could not connect'* | *'Connection was closed'* | *timeout* | *Unavailable* | *InternalError*) code=unavailable ;;
  esac
  fail $code "$(tail -n 1 "$errors")"
}
# Prints the instances whose property $1 is $2. Terminated ones stay listed for an hour.
servers() {
  ec2 describe-instances --filters "Name=$1,Values=$2" | jq '[.Reservations[].Instances[] | select(.State.Name != "terminated") |
    (.Tags // [] | from_entries) as $labels | {id: .InstanceId, name: $labels.Name, $labels, type: .InstanceType,
      location: .Placement.AvailabilityZone, address: .PrivateIpAddress, sshAddress: .PublicIpAddress,
      state: (.State.Name | sub("stopped"; "off")), providerID: "aws:///\(.Placement.AvailabilityZone)/\(.InstanceId)"}]'
}
groups() { ec2 describe-security-groups --filters "Name=tag:$1,Values=$2" | jq .SecurityGroups; }

# The security group is created first. Its unique name stops the slower of two first runs.
prepare() {
  local group id wanted
  group=$(groups mainstay-id "$(field .clusterId)" | jq '.[0]')
  wanted=$(field '[.ports[] as $port | (if .allow == [] then ["0.0.0.0/0"] else .allow end)[] | [$port, .]] +
    [.publicPorts[]? | [., "0.0.0.0/0"]] | unique')
  [ "$(jq -c '[.IpPermissions[]? | .FromPort as $port | .IpRanges[] | [$port, .CidrIp]] | sort' <<< "$group")" != "$wanted" ] ||
    { echo '{"changes": []}'; return; }
  if [ "$1" = prepare ]; then
    [ "$group" != null ] || group=$(ec2 create-security-group --group-name "mainstay-$(field .cluster)" --description Mainstay \
      --tag-specifications "$(field '[{ResourceType: "security-group",
        Tags: [{Key: "mainstay-cluster", Value: .cluster}, {Key: "mainstay-id", Value: .clusterId}]}]')")
    id=$(jq -r .GroupId <<< "$group")
    rules revoke "$id" "$(jq -c '[.IpPermissions[]? | select(.IpRanges != [])]' <<< "$group")"
    rules authorize "$id" "$(jq -c 'if any(.IpPermissions[]?; .IpProtocol == "-1") then []
      else [{IpProtocol: "-1", UserIdGroupPairs: [{GroupId}]}] end' <<< "$group")"
    rules authorize "$id" "$(jq -c 'map({IpProtocol: "tcp", FromPort: .[0], ToPort: .[0], IpRanges: [{CidrIp: .[1]}]})' <<< "$wanted")"
  fi
  field '{changes: ["let the security group accept SSH and the API\(if .publicPorts[0] then ", and HTTP and HTTPS" else "" end)"]}'
}
rules() { [ "$3" = '[]' ] || ec2 "$1-security-group-ingress" --group-id "$2" --ip-permissions "$3" > /dev/null; }

# EC2 allows equal names. The client token covers a repeated order that the listing does not show yet.
create() {
  local existing group id
  existing=$(servers tag:Name "$(field .name)")
  [ "$existing" = '[]' ] || fail name-taken ''
  group=$(groups mainstay-id "$(field '.labels["mainstay-id"]')" | jq -r '.[0].GroupId')
  (umask 077; field .userData > "$errors.data")
  id=$(ec2 run-instances --image-id "$(field .image)" --instance-type "$(field .type)" --security-group-ids "$group" \
    --placement "AvailabilityZone=$(field .location)" --user-data "file://$errors.data" \
    --block-device-mappings 'DeviceName=/dev/xvda,Ebs={VolumeSize=40,VolumeType=gp3,DeleteOnTermination=true}' \
    --client-token "$(field '.labels["mainstay-first-key"][:40] + .labels["mainstay-machine"]')" \
    --tag-specifications "$(field '[{ResourceType: "instance",
      Tags: (.labels + {Name: .name} | to_entries | map({Key: .key, Value: .value}))}]')" | jq -r '.Instances[0].InstanceId')
  ec2 wait instance-exists --instance-ids "$id"
  servers instance-id "$id" | jq '{server: .[0]}'
}

[ "$(field .version)" = 1 ] || fail refused 'this program supports only version 1 of the protocol'
id=$(field .id)
operation=$(field .operation)
case $operation in
  offers)
    ec2 describe-instance-type-offerings --location-type availability-zone \
      --filters "Name=instance-type,Values=$(field '.types + ["t3.medium"] | unique | join(",")')" |
      jq '{offers: [.InstanceTypeOfferings[] | {type: .InstanceType, location: .Location}]}' ;;
  verify)
    ec2 describe-images --include-deprecated --filters "Name=image-id,Values=$(field .image)" |
      jq --arg image "$(field .image)" '{problems: [select(.Images == []) | "the region has no image \($image)"]}' ;;
  disks)
    ec2 describe-instances --instance-ids "$id" | jq '{disks: [.Reservations[].Instances[] | .RootDeviceName as $root | .BlockDeviceMappings[] |
      select(.Ebs.DeleteOnTermination and .DeviceName != $root and .DeviceName != "/dev/xvda") | "the added volume \(.Ebs.VolumeId)"]}' ;;
  list)
    servers "$(field 'if .clusterId then "tag:mainstay-id" else "tag:mainstay-cluster" end')" "$(field '.clusterId // .cluster')" |
      jq '{servers: .}' ;;
  get) servers instance-id "$id" | jq '{server: .[0]}' ;;
  create) create ;;
  start) ec2 start-instances --instance-ids "$id" ;;
  label)
    ec2 create-tags --resources "$id" \
      --tags "$(field '.labels | to_entries | map(select(.key | startswith("mainstay-")) | {Key: .key, Value: .value})')"
    [ "$(field '.labels["mainstay-first-key"]')" != null ] || ec2 delete-tags --resources "$id" --tags Key=mainstay-first-key
    echo '{}' ;;
  power-off) ec2 stop-instances --instance-ids "$id" --force --skip-os-shutdown ;;
  delete) ec2 terminate-instances --instance-ids "$id" ;;
  plan | prepare) prepare "$operation" ;;
  resources)
    groups mainstay-cluster "$(field .cluster)" |
      jq '{resources: map({id: .GroupId, name: "security group \(.GroupName)", clusterId: (.Tags | from_entries["mainstay-id"])})}' ;;
  delete-resource) ec2 delete-security-group --group-id "$id" > /dev/null; echo '{}' ;;
  *) echo '{}' ;;
esac
