package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** A cluster from packages, with its own pod network, custom settings and expired certificates. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class AdoptCustomE2E {
  private static final Cluster CLUSTER = new Cluster("custom", Program.here());
  private static final PlainCluster PLAIN = new PlainCluster(CLUSTER, "custom");
  private static final String API_SERVER =
      """
      apiServer:
        extraArgs:
        - {name: audit-policy-file, value: /config/audit.yaml}
        - {name: encryption-provider-config, value: /config/encryption.yaml}
        - {name: audit-log-path, value: /log/audit.log}
        extraVolumes:
        - {name: config, hostPath: /srv/api, mountPath: /config, readOnly: true}
        - {name: log, hostPath: /var/log/api, mountPath: /log}
        - {name: release, hostPath: /etc/debian_version, mountPath: /release, readOnly: true, pathType: File}
      """;

  @BeforeAll
  static void createCluster() {
    CLUSTER.down();
    CLUSTER.playground.up(
        PlaygroundSpec.DEFAULT
            .withMasters(1)
            .withWorkers(1)
            .withOptions(HostOptions.DEFAULT.withPackages("containerd")),
        PlaygroundProgress.SILENT);
    CLUSTER.on(
        "m1",
        """
        mkdir /srv/api
        cat > /srv/api/audit.yaml <<EOF
        apiVersion: audit.k8s.io/v1
        kind: Policy
        rules: [{level: Metadata, resources: [{resources: [secrets]}]}]
        EOF
        cat > /srv/api/encryption.yaml <<EOF
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources: [{resources: [secrets], providers: [{secretbox: {keys: [{name: one, secret: $(openssl rand -base64 32)}]}}]}]
        EOF
        """);
    PLAIN.create(Map.of("PACKAGES", "yes", "NETWORK", "routes", "CLUSTER", API_SERVER), "m1", "w1");
    CLUSTER.kubectl("create secret generic old --from-literal a=b");
    CLUSTER.on(
        "w1",
        """
        sed -i 's/max_container_log_line_size = .*/max_container_log_line_size = 12345/' /etc/containerd/config.toml
        cat >> /etc/containerd/config.toml <<EOF
        [plugins."io.containerd.grpc.v1.cri".registry.mirrors."registry.test"]
        endpoint = ["http://127.0.0.1:5000"]
        EOF
        systemctl restart containerd
        """);
  }

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  /**
   * The playground has neither CRI-O nor an old Kubernetes, so the node's files only claim them.
   */
  @Test
  @Order(1)
  void refusesWhatItCannotManage() throws IOException {
    CLUSTER.on("m1", "systemctl stop kubelet");
    refuses(
        "/etc/kubernetes/manifests/etcd.yaml", "rm", "uses an external etcd", "stacked topology");
    refuses(
        "/var/lib/kubelet/instance-config.yaml",
        "sed -i s/containerd/crio/g",
        "uses CRI-O",
        "Switch the node to containerd");
    refuses(
        "/etc/kubernetes/manifests/kube-apiserver.yaml",
        "sed -i s/:v1.*/:v1.29.4/",
        "runs Kubernetes v1.29.4",
        "Upgrade an older cluster");
    CLUSTER.on("m1", "systemctl start kubelet");
  }

  private static void refuses(String file, String change, String... message) throws IOException {
    CLUSTER.on("m1", "cp -p %s /root/original; %s %s".formatted(file, change, file));
    Result result = PLAIN.tryAdopt("m1");
    CLUSTER.on("m1", "mv /root/original " + file);
    assertThat(result.exit()).as(result.toString()).isEqualTo(6);
    assertThat(result.err()).contains(message);
    assertThat(PLAIN.file()).doesNotExist();
  }

  @Test
  @Order(2)
  void isAdoptedWithExpiredCertificates() throws IOException {
    Expiry.ofKubelet(CLUSTER, "w1", "w1");
    Expiry.ofMaster(CLUSTER, "m1", "-1 day");
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            CLUSTER
                .tryOn("m1", "kubectl --kubeconfig /root/old.conf get --raw /readyz")
                .stderr()
                .contains("expired"));

    assertThat(PLAIN.adopt("m1", "w1"))
        .contains("expired certificates are renewed", "max_container_log_line_size");
    assertThat(
            Files.getPosixFilePermissions(
                PLAIN.file().resolveSibling("apiserver/encryption-provider-config")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    CLUSTER.applyTwice();

    CLUSTER.isHealthy();
    PLAIN.isUndisturbed();
    assertThat(PLAIN.nodesByOldKubeconfig()).containsExactly("m1", "w1");
    hasTheOwnersSettings();
  }

  private static void hasTheOwnersSettings() {
    CLUSTER.on("m1", ": > /var/log/api/audit.log");
    assertThat(CLUSTER.kubectl("get secret old -o jsonpath={.data.a}")).isEqualTo("Yg==");
    assertThat(CLUSTER.on("m1", "cat /var/log/api/audit.log")).contains("/secrets/old");
    CLUSTER.on("m1", "cmp /etc/debian_version /proc/$(pgrep -x kube-apiserver)/root/release");
    assertThat(CLUSTER.on("w1", "crictl info; cat /etc/containerd/certs.d/registry.test/*"))
        .contains(": 12345", "http://127.0.0.1:5000");
    assertThat(CLUSTER.on("w1", "ls /etc/cni/net.d")).isEqualTo("10-routes.conflist\n");
  }

  @Test
  @Order(3)
  void aPackageUpgradeDoesNotDisturbTheNode() {
    CLUSTER.on(
        "w1", "dpkg -i /root/kubernetes.deb && dpkg-reconfigure -f noninteractive containerd");
    assertThat(
            CLUSTER.on(
                "w1",
                "for name in kubelet containerd; do readlink /proc/$(pgrep -x $name)/exe; done"))
        .isEqualTo("/usr/local/bin/kubelet\n/usr/local/bin/containerd\n");
    CLUSTER.isHealthy(Duration.ofMinutes(1));
    // the package has overwritten the CNI plugins
    CLUSTER.applyTwice();
    PLAIN.isUndisturbed();
  }

  @Test
  @Order(4)
  void isAdoptedAgainAfterARelease() throws IOException {
    CLUSTER.succeeds("release", "--yes");
    // The original mounts stay until an upgrade. Mainstay's default flags are not differences.
    assertThat(CLUSTER.mainstay("plan").err()).contains("running cluster in apiServerVolumes\n");
    assertThat(PLAIN.adopt("m1")).contains("has managed this cluster before");
    CLUSTER.applyTwice();
    PLAIN.isUndisturbed();
    hasTheOwnersSettings();
  }

  @Test
  @Order(5)
  void kubeadmUpgradesItAfterARelease() throws IOException {
    // The hosts have no internet access, so Mainstay stages the new images and binaries.
    DefaultBundle.of(UpgradeE2E.NEXT);
    CLUSTER.set("kubernetes", UpgradeE2E.NEXT);
    CLUSTER.succeeds("apply", "--yes", "--only", "hosts/deliver");
    CLUSTER.succeeds("release", "--yes");

    upgrade("m1", "apply --yes v" + UpgradeE2E.NEXT);
    upgrade("w1", "node");

    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(() -> {
          assertThat(CLUSTER.kubectl("version")).contains("Server Version: v" + UpgradeE2E.NEXT);
          hasTheOwnersSettings();
        });
  }

  private static void upgrade(String host, String arguments) {
    CLUSTER.on(
        host,
        """
        set -e
        cd /var/lib/mainstay/artifacts
        use() { install "$(awk -v name=$1 '$5 == name {print $2}' index)" /usr/local/bin/$1; }
        use kubeadm
        kubeadm upgrade %s --patches /etc/mainstay/patches --ignore-preflight-errors SystemVerification
        use kubelet
        systemctl restart kubelet
        # a kubelet of another minor version may restart the static pods
        export KUBECONFIG=/etc/kubernetes/kubelet.conf
        for _ in {1..240}; do
          ! kubectl get node "$(hostname)" | grep " Ready .* $(kubeadm version -o short)" || exit 0
          sleep 0.5
        done
        exit 1
        """
            .formatted(arguments));
  }
}
