package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A reboot by Mainstay harms neither the host's packages nor an application without a budget. */
@ExtendWith({UpgradeE2E.NextBundle.class, SharedCluster.class})
@Order(SharedCluster.ORDER + 6)
final class RebootE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;
  private static final String BOOT_ID = "cat /proc/sys/kernel/random/boot_id";

  /** Its installation asks for a reboot, and then takes another 45 seconds. */
  private static final String INSTALL_SLOW_PACKAGE =
      """
      set -e
      mkdir -p /run/slow/DEBIAN && cd /run/slow/DEBIAN
      printf '%s\\n' 'Package: slow' 'Version: 1' 'Architecture: all' 'Maintainer: a' 'Description: b' > control
      printf '%s\\n' '#!/bin/sh' 'touch /run/reboot-required' 'sleep 45' > postinst
      chmod -R 755 /run/slow
      dpkg-deb --build /run/slow
      systemd-run --collect --unit slow dpkg -i /run/slow.deb
      timeout 30 sh -c 'until [ -e /run/reboot-required ]; do sleep 0.1; done'
      """;

  private static final String SLOW_APPLICATION =
      """
      apply -f - <<'EOF'
      apiVersion: apps/v1
      kind: Deployment
      metadata: {name: slow}
      spec:
        replicas: 2
        selector: {matchLabels: {app: slow}}
        template:
          metadata: {labels: {app: slow}}
          spec:
            terminationGracePeriodSeconds: 6
            containers:
            - name: web
              image: %s
              command: %s
              readinessProbe: {tcpSocket: {port: 8080}, initialDelaySeconds: 10, periodSeconds: 2, timeoutSeconds: 5}
              lifecycle: {preStop: {sleep: {seconds: 5}}}
      EOF
      """
          .formatted(DefaultBundle.FLANNEL_IMAGE, DefaultBundle.WEB_SERVER);

  @BeforeAll
  static void addWorker() throws IOException {
    SharedCluster.withSecondWorker();
  }

  @Test
  void aHostWithAHalfInstalledPackageIsNotRebooted() {
    String before = CLUSTER.on("w2", BOOT_ID);
    CLUSTER.on("w2", INSTALL_SLOW_PACKAGE + "systemctl stop slow");
    try {
      Program.Result refused = CLUSTER.mainstay("apply", "--yes", "--reboot-required");
      assertThat(refused.exit()).isNotZero();
      assertThat(refused.err()).contains("dpkg --configure -a");
      assertThat(CLUSTER.on("w2", BOOT_ID)).isEqualTo(before);
    } finally {
      CLUSTER.on("w2", "dpkg --purge slow; rm -f /run/reboot-required");
    }
  }

  @Test
  void aRebootWaitsForDpkgAndForSlowReplicas() throws Exception {
    String before = CLUSTER.on("w2", BOOT_ID);
    CLUSTER.kubectl("cordon w1." + SharedCluster.DOMAIN);
    try {
      CLUSTER.kubectl(SLOW_APPLICATION);
      CLUSTER.kubectl("rollout status deployment/slow --timeout 2m");
    } finally {
      CLUSTER.kubectl("uncordon w1." + SharedCluster.DOMAIN);
    }
    try {
      String address =
          CLUSTER.playground.host(new NodeName("m1")).address().value()
              + ":"
              + CLUSTER.kubectl(
                  "expose deployment/slow --type NodePort --port 8080 -o"
                      + " jsonpath='{.spec.ports[0].nodePort}'");
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() -> assertThat(WebApp.get(address, "/")).isEqualTo("hello"));
      CLUSTER.on("w2", INSTALL_SLOW_PACKAGE);

      Visitor visitor = new Visitor(address, "hello");
      Visitor.Tally tally;
      try {
        CLUSTER.succeeds("apply", "--yes", "--reboot-required");
      } finally {
        tally = visitor.stop("w2 is drained and rebooted");
      }

      assertThat(tally.failures()).isEmpty();
      assertThat(CLUSTER.on("w2", BOOT_ID)).isNotEqualTo(before);
      assertThat(CLUSTER.on("w2", "dpkg -s slow")).contains("install ok installed");
    } finally {
      CLUSTER.kubectl("delete deployment/slow service/slow --ignore-not-found");
      CLUSTER.on("w2", "dpkg --purge slow");
    }
  }
}
