# Prints this host's usage as "KEY VALUE", and "containers JSON" if containerd responds. Changes nothing.
echo "cpus $(nproc)"
echo "kernel $(uname -r)"
awk '{print "load", $2}' /proc/loadavg
awk '{sub(/[.].*/, ""); print "uptime", $0}' /proc/uptime
awk '$1 == "MemTotal:" {print "memory", $2} $1 == "MemAvailable:" {print "available", $2}' /proc/meminfo
timeout 3 df -Pk / /var/lib/{containerd,etcd,kubelet} /var/log 2> /dev/null | awk '$3 $4 ~ /^[0-9]+$/ && !seen[$6]++ {print "disk", $3, $4, $6}'
if containers=$(timeout 5 crictl ps -a -o json 2> /dev/null); then echo "containers $(tr -d '\n' <<< "$containers")"; fi
