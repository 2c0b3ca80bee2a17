package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.playground.PlaygroundProgress;
import dev.mainstay.playground.PlaygroundSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes in virtual machines, whose kernels have features that the kernel of this machine does not
 * have.
 */
@Tag("long")
final class VirtualMachineE2E {
  private static final Cluster CLUSTER = new Cluster("vm");

  @TempDir Path folder = Path.of("");

  @BeforeEach
  void makeHost() {
    CLUSTER.down();
    CLUSTER.playground.up(
        PlaygroundSpec.DEFAULT.withMasters(1).withWorkers(0), PlaygroundProgress.SILENT);
  }

  @AfterEach
  void removeHost() {
    CLUSTER.down();
  }

  @Test
  void aHostWithCgroupV2AndAppArmorIsAMasterAndAfterwardsAsItWas() throws IOException {
    try (VirtualMachine machine = new VirtualMachine(CLUSTER, "unstable", folder)) {
      Path file = CLUSTER.playground.clusterFile();
      Files.writeString(
          file,
          Files.readString(file)
              .replace("masters:", "masters:\n  v1: " + machine.address + "\nworkers:"));
      String before = machine.run(SharedCluster.SNAPSHOT);
      applyTo(machine);
      try (EchoPods pods =
          new EchoPods(arguments ->
              machine.run(
                  "kubectl --cache-dir /run/kube-cache --kubeconfig /etc/kubernetes/admin.conf "
                      + arguments))) {
        pods.reachEachOther(2);
        assertThat(machine.run("cat /proc/$(pgrep -ox busybox)/attr/current"))
            .contains("cri-containerd.apparmor.d (enforce)");
      }
      Result reset = CLUSTER.mainstay("reset", "--yes");
      assertThat(reset.exit()).as(reset.toString()).isZero();
      assertThat(machine.run(SharedCluster.SNAPSHOT).lines())
          .containsExactlyElementsOf(before.lines().toList());
    }
  }

  @Test
  void aWorkerWithWireGuardInItsKernelTalksToOneWithWireGuardGo() throws IOException {
    try (VirtualMachine machine = new VirtualMachine(CLUSTER, "unstable", folder);
        Eavesdropper capture = new Eavesdropper(CLUSTER)) {
      Path file = CLUSTER.playground.clusterFile();
      Files.writeString(file, Files.readString(file) + "workers:\n  v1: " + machine.address + "\n");
      applyTo(machine);
      assertThat(machine.run("ip -d link show flannel.wg; ps -eo comm"))
          .contains("wireguard ")
          .doesNotContain("wireguard-go");

      new ChattyPods(CLUSTER::kubectl).awaitAllPairs(2);

      await().atMost(Duration.ofSeconds(30)).until(() -> capture.largePackets(7447) > 20);
      assertThat(capture.hasSeen(ChattyPods.MARKER)).isFalse();
      CLUSTER.isHealthy(Duration.ofMinutes(2));
    }
  }

  @Test
  void anArm64HostIsAWorkerAndAfterwardsAsItWas() throws IOException {
    Program.local(
        "apt-get",
        "install",
        "-y",
        "-qq",
        "--no-install-recommends",
        "gcc-aarch64-linux-gnu",
        "libc6-dev-arm64-cross");
    CLUSTER.succeeds("bundle", "build", "--arch", "arm64");
    try (VirtualMachine machine = new VirtualMachine(CLUSTER, "arm64", folder)) {
      assertThat(machine.run("uname -m")).isEqualTo("aarch64\n");
      joinsAndLeaves(machine, "a1");
    }
  }

  @Test
  void aHostWithSelinuxIsAWorkerAndAfterwardsAsItWas() throws IOException {
    try (VirtualMachine machine = new VirtualMachine(CLUSTER, "selinux", folder)) {
      assertThat(machine.run("getenforce")).isEqualTo("Enforcing\n");
      joinsAndLeaves(machine, "s1");
    }
  }

  /** Neither a dump nor a volume of another host has the labels that SELinux gives every file. */
  @Test
  void aHostWithSelinuxReceivesVolumesAndRestoresDumps(@TempDir Path backups) throws Exception {
    try (BackupBucket bucket = new BackupBucket(CLUSTER, backups);
        VirtualMachine machine = new VirtualMachine(CLUSTER, "selinux", folder)) {
      CLUSTER.set("addons", "{local-storage: {}}");
      CLUSTER.set("volumes", bucket.volumes("never"));
      CLUSTER.applyTwice();
      FilesApp app = new FilesApp(CLUSTER, "app");
      app.deploy();
      app.annotate("mainstay.dev/backup-command='echo dumped'");
      CLUSTER.succeeds("volumes", "backup", app.claim());
      CLUSTER.set("workers", "{s1: " + machine.address + "}");
      applyTo(machine);

      CLUSTER.succeeds(
          "volumes", "restore", app.claim(), "--as", "default/import", "--to", "s1", "--yes");
      CLUSTER.succeeds("volumes", "move", app.claim(), "--to", "s1", "--yes");

      app.awaitReady();
      assertThat(app.node()).isEqualTo("s1");
      assertThat(machine.run("cat " + FilesApp.PARENT + "/*_import.*/dump")).isEqualTo("dumped\n");
      assertThat(machine.run("stat -c %C " + app.directory() + "/log")).contains(":object_r:");
    }
  }

  /** Playground hosts share the kernel of this machine, so they cannot load modules. */
  @Test
  void kernelModulesSurviveARebootAndAreUnloadedWhenTheyLeaveTheFile() throws IOException {
    try (VirtualMachine machine = new VirtualMachine(CLUSTER, "selinux", folder)) {
      Path file = CLUSTER.playground.clusterFile();
      Files.writeString(file, Files.readString(file) + "workers:\n  s1: " + machine.address + "\n");
      String original = Files.readString(file);
      String[] prepare = {"apply", "--yes", "--accept-new-host-keys", "--only", "hosts/prepare"};
      String loaded = "grep -o '^dummy ' /proc/modules || true";
      Files.writeString(
          file,
          original.replace(
              machine.address,
              "{address: %s, host: {modules: [dummy]}}".formatted(machine.address)));
      CLUSTER.succeeds(prepare);
      assertThat(machine.run(loaded)).isNotEmpty();

      machine.run("modprobe -r dummy");
      CLUSTER.succeeds(prepare);
      assertThat(machine.run(loaded)).isNotEmpty();

      machine.reboot();
      assertThat(machine.run(loaded)).isNotEmpty();

      Files.writeString(file, original);
      CLUSTER.succeeds(prepare);
      assertThat(machine.run(loaded + "; grep -rs dummy /etc/modules-load.d || true")).isEmpty();
    }
  }

  private static void joinsAndLeaves(VirtualMachine machine, String name) throws IOException {
    CLUSTER.applyTwice();
    Path file = CLUSTER.playground.clusterFile();
    String alone = Files.readString(file);
    Files.writeString(
        file, alone.stripTrailing() + "\nworkers:\n  " + name + ": " + machine.address + "\n");
    applyTo(machine);
    CLUSTER.kubectl(
        "run there --image registry.k8s.io/pause:3.10.2 --overrides"
            + " '{\"spec\":{\"nodeName\":\"%s.%s.internal\"}}'".formatted(name, "vm"));
    CLUSTER.kubectl("wait --for condition=Ready pod/there --timeout 5m");
    // without a controller it would keep the node
    CLUSTER.kubectl("delete pod there");
    Files.writeString(file, alone);
    Result left = CLUSTER.mainstay("apply", "--yes", "--remove", name);
    assertThat(left.exit()).as(left.toString()).isZero();
    assertThat(machine.run("ps -eo comm= | grep -E 'haproxy|kubelet|containerd' || echo none"))
        .isEqualTo("none\n");
  }

  private static void applyTo(VirtualMachine machine) {
    // On an emulated host, a single run could exceed the time limit for a command.
    CLUSTER.succeeds("apply", "--yes", "--accept-new-host-keys", "--only", "hosts");
    Result joined = CLUSTER.mainstay("apply", "--yes");
    assertThat(joined.exit()).as(joined.toString()).isZero();
    assertThat(machine.run("stat -fc %T /sys/fs/cgroup")).isEqualTo("cgroup2fs\n");
    CLUSTER.applyChangesNothing();
  }
}
