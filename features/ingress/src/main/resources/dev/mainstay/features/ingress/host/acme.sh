# Orders and renews the certificates of the ingress. mainstay-acme.timer runs it on every master.
# Needs: certificates/agent
directory=/run/mainstay-acme

[ -e /etc/kubernetes/pki/ca.key ] && [ -e /etc/kubernetes/manifests/kube-apiserver.yaml ] || exit 0
rm -rf $directory
# The agent answers requests from the internet, so it must not read the keys of the cluster.
# Neither distributions nor systemd assign this ID.
user=61000
mkdir -m 700 $directory
chown $user:$user $directory
trap 'rm -rf $directory' EXIT
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
issue_credentials mainstay:acme |
  setpriv --reuid $user --regid $user --clear-groups --no-new-privs \
    nice /usr/local/lib/mainstay/java/bin/java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx128m -XX:-UsePerfData \
    -cp '/usr/local/lib/mainstay/controller/lib/*' dev.mainstay.controller.acme.AcmeAgent @NAME@ $directory
