package dev.mainstay.e2e;

/**
 * Gives nodes of the shared cluster certificates that are old or expired. Go programs ignore a
 * faked clock.
 */
final class Expiry {
  private Expiry() {}

  /** Gives a kubelet an expired client certificate and restarts it, as after a reboot. */
  static void ofKubelet(Cluster cluster, String node) {
    ofKubelet(cluster, node, node + "." + SharedCluster.DOMAIN);
  }

  /** The same in any cluster. */
  static void ofKubelet(Cluster cluster, String node, String kubernetesName) {
    String pair =
        cluster.on(
            "m1",
            """
            cat > /root/user.yaml <<'END'
            apiVersion: kubeadm.k8s.io/v1beta4
            kind: ClusterConfiguration
            kubernetesVersion: v@VERSION@
            controlPlaneEndpoint: api.shared.internal:7443
            END
            config=$(kubeadm kubeconfig user --config /root/user.yaml --client-name system:node:%s \\
              --org system:nodes --validity-period 1s)
            for part in client-certificate-data client-key-data; do
              printf '%%s\\n' "$config" | sed -n "s/^ *$part: //p" | base64 -d
            done
            """
                .replace("@VERSION@", DefaultBundle.VERSION)
                .formatted(kubernetesName));
    cluster.on(
        node,
        """
        cd /var/lib/kubelet/pki
        cat > expired.pem <<'END'
        %sEND
        while openssl x509 -checkend 0 -in expired.pem > /dev/null; do sleep 0.1; done
        mv expired.pem kubelet-client-current.pem
        systemctl restart kubelet
        """
            .formatted(pair));
  }

  /**
   * Reissues the certificates of a master's API server and etcd member as if they were almost a
   * year old.
   *
   * @param left when they expire, as a relative date such as {@code 20 days}
   */
  static void ofMaster(Cluster cluster, String master, String left) {
    cluster.on(
        master,
        """
        set -e
        cd "$(mktemp -d -p /run)"
        touch index
        printf '%%s\\n' '[ca]' default_ca=it '[it]' database=index serial=serial rand_serial=yes new_certs_dir=. unique_subject=no \\
          default_md=sha256 policy=any copy_extensions=copy '[any]' organizationName=optional commonName=supplied > config
        pki=/etc/kubernetes/pki
        for pair in apiserver:ca apiserver-etcd-client:etcd/ca etcd/server:etcd/ca etcd/peer:etcd/ca; do
          file=$pki/${pair%%:*} ca=$pki/${pair#*:}
          openssl x509 -in $file.crt -x509toreq -copy_extensions copy -key $file.key -out request
          openssl ca -batch -notext -config config -in request -cert $ca.crt -keyfile $ca.key -out old.crt \\
            -startdate "$(date -u -d '-345 days' +%%Y%%m%%d%%H%%M%%SZ)" -enddate "$(date -u -d '%s' +%%Y%%m%%d%%H%%M%%SZ)"
          cp old.crt $file.new
          mv $file.new $file.crt
        done
        """
            .formatted(left));
  }
}
