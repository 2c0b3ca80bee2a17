package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.NodeName;
import dev.mainstay.playground.DebianRelease;
import dev.mainstay.playground.HostOptions;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The life of a cluster on hosts that resemble Ubuntu 26.04. A second worker gets its updates from
 * the real dnf.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class UbuntuE2E {
  private static final String PASSWORD = "it's $ecret";
  private static final Cluster CLUSTER =
      new Cluster("ubuntu", Program.here(Map.of("MAINSTAY_SUDO_PASSWORD", PASSWORD)));
  private static final List<String> HOSTS = List.of("m1", "m2", "m3", "w1");

  @BeforeAll
  static void create() throws IOException {
    CLUSTER.down();
    CLUSTER.playground.up(
        PlaygroundSpec.DEFAULT
            .withOptions(
                HostOptions.DEFAULT
                    .withDebian(DebianRelease.UNSTABLE)
                    .withSudoer("ubuntu", PASSWORD)
                    .withoutRootLogin()
                    .withPackages(
                        "rust-coreutils",
                        "sudo-rs",
                        "cloud-init",
                        "systemd-resolved",
                        "ufw",
                        "unattended-upgrades",
                        "tzdata"))
            .with(
                new NodeName("w2"),
                HostOptions.DEFAULT
                    .withDebian(DebianRelease.TRIXIE)
                    .withPackages("dnf", "rpm", "createrepo-c")),
        PlaygroundProgress.SILENT);
    for (String host : HOSTS) {
      CLUSTER.on(host, Files.readString(Path.of("like-ubuntu.sh")));
      CLUSTER.on(host, HostImagesE2E.documentedRules(CLUSTER, "ufw"));
    }
    CLUSTER.applyTwice();
  }

  @AfterAll
  static void delete() {
    CLUSTER.down();
  }

  /** The nft of these hosts is newer than kube-proxy's. */
  @Test
  @Order(1)
  void kubeProxyCanReadAllRules() {
    assertThat(
            CLUSTER.kubectl(
                "-n kube-system exec $(kubectl --kubeconfig /etc/kubernetes/admin.conf -n"
                    + " kube-system get pods -o name -l k8s-app=kube-proxy --field-selector"
                    + " spec.nodeName=m1.ubuntu.internal) -- nft list sets"))
        .contains("set heard", "set nodes-ip");
  }

  @Test
  @Order(2)
  void allHostsMoveAlthoughEtcdMountsAReplacedHostsFile() {
    CLUSTER.on("m2", "sed -i '$a 192.0.2.9 other.example' /etc/hosts");
    CLUSTER.applyChangesNothing();
    CLUSTER.moveAllHosts(address -> address.replaceFirst("\\d+$", "1$0"));
    CLUSTER.applyTwice();
    CLUSTER.isHealthy(Duration.ofMinutes(2));
  }

  @Test
  @Order(3)
  void aptAndDnfInstallUpdatesAndHostsReboot() throws IOException {
    PackageRepository repository = new PackageRepository(CLUSTER, HOSTS);
    repository.offerUpdate(1, false);
    new PackageRepository(CLUSTER, List.of("m1")).offerUpdate(1, true);
    CLUSTER.on("w2", Files.readString(Path.of("dnf-repository.sh")));
    List<String> watched = List.of("m1", "w1", "w2");
    watched.forEach(host -> CLUSTER.on(host, "touch /run/not-rebooted"));

    CLUSTER.succeeds("apply", "--yes", "--update-os");
    assertThat(HOSTS).allMatch(host -> repository.installedVersion(host) == 2);
    assertThat(CLUSTER.on("w2", "rpm -qa --qf '%{NAME}=%{VERSION}\\n'").lines())
        .containsExactlyInAnyOrder("app=2", "containerd.io=1", "kernel6.12=1", "kernel6.12=2");
    assertThat(watched)
        .filteredOn(host -> CLUSTER.on(host, "ls /run").contains("not-rebooted"))
        .containsExactly("w1");
    assertThat(CLUSTER.on("m1", "cat /etc/hosts"))
        .contains("manage_etc_hosts", "m2.ubuntu.internal");
    CLUSTER.applyChangesNothing();
  }

  @Test
  @Order(4)
  void aBackupIsRestored(@TempDir Path directory) {
    String backup = directory.resolve("backup.db").toString();
    CLUSTER.kubectl("create configmap earlier");
    CLUSTER.on("m1", "systemctl start mainstay-{etcd-backup,renewal,metrics,defrag}.service");
    CLUSTER.succeeds("etcd", "backup", "--out", backup);
    CLUSTER.kubectl("create configmap later");
    CLUSTER.succeeds("etcd", "restore", backup, "--yes");
    assertThat(CLUSTER.kubectl("get configmaps")).contains("earlier").doesNotContain("later");
    CLUSTER.isHealthy(Duration.ofMinutes(2));
    CLUSTER.succeeds("verify");
  }
}
