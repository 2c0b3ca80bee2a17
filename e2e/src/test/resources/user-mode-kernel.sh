#!/usr/bin/env bash
# Builds a kernel that runs as a process of this machine (User Mode Linux) into file $1, unless it is current. Programs on it compute at full
# speed, which a control plane needs and emulation does not give. Debian's own build has one processor and no cpuset, so kubeadm refuses it.
set -euo pipefail
kernel=$1
mkdir -p "${kernel%/*}"
exec 9> "$kernel.lock"
flock 9
[ ! -x "$kernel" ] || ! cmp -s "$0" "$kernel.recipe" || exit 0
recipe=$(readlink -f "$0")
for program in bc bison flex gcc make; do
  command -v $program > /dev/null || apt-get install -y -qq --no-install-recommends $program > /dev/null
done
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p lists/partial source
# several processors came with Linux 6.19
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sort -u | sed -n 1p)
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror unstable main" > sources.list
own=(-o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=/dev/null -o "Dir::State::Lists=$work/lists"
  -o Dir::State::Status=/dev/null -o "Dir::Cache=$work" -o APT::Sandbox::User=root)
apt-get -qq "${own[@]}" update
apt-get -qq "${own[@]}" download "$(apt-cache "${own[@]}" depends linux-source | sed -n 's/.*Depends: //p')"
dpkg-deb --fsys-tarfile linux-source-*.deb | tar -xO --wildcards '*/linux-source-*.tar.xz' | tar -xJ --strip-components 1 -C source
cd source
options=(
  64BIT SMP CC_OPTIMIZE_FOR_PERFORMANCE NO_HZ_IDLE HIGH_RES_TIMERS IKCONFIG IKCONFIG_PROC SYSVIPC POSIX_MQUEUE BINFMT_ELF BINFMT_SCRIPT KEYS
  STDERR_CONSOLE NULL_CHAN UML_RANDOM BLK_DEV BLK_DEV_UBD DEVTMPFS DEVTMPFS_MOUNT
  EXT4_FS EXT4_FS_{POSIX_ACL,SECURITY} OVERLAY_FS AUTOFS_FS TMPFS TMPFS_{POSIX_ACL,XATTR} INOTIFY_USER SWAP
  NAMESPACES {UTS,IPC,USER,PID,NET}_NS SECCOMP BPF_SYSCALL SECURITY SECURITY_APPARMOR
  CGROUPS CGROUP_{SCHED,PIDS,FREEZER,DEVICE,CPUACCT,BPF} MEMCG BLK_CGROUP CPUSETS FAIR_GROUP_SCHED CFS_BANDWIDTH
  NET PACKET UNIX INET IPV6 INET_DIAG INET_DIAG_DESTROY IP_ADVANCED_ROUTER IP_MULTIPLE_TABLES NETDEVICES NET_CORE UML_NET_VECTOR BRIDGE VETH VXLAN WIREGUARD
  NETFILTER NETFILTER_{ADVANCED,XTABLES} BRIDGE_NETFILTER NF_{CONNTRACK,CT_NETLINK,NAT,TABLES,TABLES_INET} IP{,6}_NF_{IPTABLES,TARGET_REJECT}
  NFT_{COMPAT,CT,NAT,MASQ,REJECT,NUMGEN,FIB_IPV4,FIB_IPV6,FIB_INET}
  NETFILTER_XT_{MARK,NAT,TARGET_{MASQUERADE,REDIRECT},MATCH_{ADDRTYPE,COMMENT,CONNTRACK,MULTIPORT,NFACCT,RECENT,STATISTIC}}
  IP_SET IP_SET_HASH_{IP,NET} NETFILTER_XT_{SET,TARGET_NFLOG,MATCH_{LIMIT,PHYSDEV}} NFT_LIMIT
)
printf 'CONFIG_%s=y\n' "${options[@]}" > wanted
make -s ARCH=um KCONFIG_ALLCONFIG=wanted allnoconfig
! grep -vxFf .config wanted || { echo "this kernel does not have the options above" >&2; exit 1; }
make -s ARCH=um -j "$(nproc)" linux
install -s linux "$kernel.new"
mv "$kernel.new" "$kernel"
cp "$recipe" "$kernel.recipe"
