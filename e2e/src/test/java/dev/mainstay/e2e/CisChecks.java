package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;

/**
 * The 13 automated checks of the CIS Kubernetes Benchmark 1.12 that a kubeadm cluster fails. They
 * inspect the running processes and the files.
 */
final class CisChecks {
  private CisChecks() {}

  static void pass(Cluster cluster, List<String> masters, List<String> nodes) {
    for (String master : masters) {
      // 1.1.11 and 1.1.12
      assertThat(cluster.on(master, "stat -c '%a %U:%G' /var/lib/etcd"))
          .isEqualTo("700 etcd:etcd\n");
      // 1.2.5, 1.2.15 to 1.2.19 and 1.2.30
      assertThat(flags(cluster, master, "kube-apiserver"))
          .contains(
              "--kubelet-certificate-authority=/etc/kubernetes/pki/ca.crt",
              "--profiling=false",
              "--audit-log-path=/var/log/kubernetes/audit/audit.log",
              "--audit-log-maxage=30",
              "--audit-log-maxbackup=10",
              "--audit-log-maxsize=100",
              "--service-account-extend-token-expiration=false");
      // 1.3.2 and 1.4.1
      assertThat(flags(cluster, master, "kube-controller")).contains("--profiling=false");
      assertThat(flags(cluster, master, "kube-scheduler")).contains("--profiling=false");
    }
    for (String node : nodes) {
      // 4.1.1 and 4.1.9
      assertThat(
              cluster
                  .on(
                      node,
                      "stat -c %a /etc/systemd/system/kubelet.service{,.d/10-kubeadm.conf}"
                          + " /var/lib/kubelet/config.yaml")
                  .lines())
          .as(node)
          .containsOnly("600");
    }
    // the flags have their effect: each kubelet passes the verification, and that request is
    // audited
    assertThat(
            cluster
                .on(
                    masters.getFirst(),
                    """
                    kubectl() { command kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://127.0.0.1:6443 "$@"; }
                    for node in $(kubectl get nodes -o name); do kubectl get --raw /api/v1/nodes/${node#*/}/proxy/healthz; echo; done
                    """)
                .lines())
        .hasSameSizeAs(nodes)
        .containsOnly("ok");
    cluster.on(masters.getFirst(), "grep -q /proxy/healthz /var/log/kubernetes/audit/audit.log");
  }

  private static List<String> flags(Cluster cluster, String master, String process) {
    return cluster
        .on(master, "tr '\\0' '\\n' < /proc/$(pgrep -xo " + process + ")/cmdline")
        .lines()
        .toList();
  }
}
