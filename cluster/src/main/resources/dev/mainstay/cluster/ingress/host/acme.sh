# Orders and renews the certificates of the ingress. mainstay-acme.timer runs it on every master.
# Needs: certificates/agent
directory=/run/mainstay-acme

[ -e /etc/kubernetes/pki/ca.key ] && [ -e /etc/kubernetes/manifests/kube-apiserver.yaml ] || exit 0
rm -rf $directory
mkdir -m 700 $directory
trap 'rm -rf $directory' EXIT
unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
issue_credentials mainstay:acme |
  nice /usr/local/lib/mainstay/java/bin/java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xmx128m -XX:-UsePerfData \
    -cp '/usr/local/lib/mainstay/controller/lib/*' dev.mainstay.controller.acme.AcmeAgent @NAME@ $directory
