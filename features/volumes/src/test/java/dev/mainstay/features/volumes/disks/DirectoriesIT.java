package dev.mainstay.features.volumes.disks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.nodes.data.ClaimName;
import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.ChartValues;
import dev.mainstay.ssh.Shell;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Runs the scripts for the directories of volumes on a small file system. */
final class DirectoriesIT extends ScriptSandbox {
  private static final String PARENT = "/opt/my volumes";
  private static final String ONE = PARENT + "/pvc-1a_shop_one";
  private static final String PREPARE =
      """
      mkdir -p /var/lib/{mainstay,kubelet} '/opt/my volumes'
      mount -t tmpfs -o size=10m volumes '/opt/my volumes'
      cd '/opt/my volumes'
      echo '{"clusterId":"ours"}' > /etc/mainstay/node.json
      printf '#!/bin/bash\\ncase $* in *create*) cat >> /run/events ;; *pvc-1a*) printf "\\\\nmodes ReadWriteOncePod" ;; *) exit 1 ;; esac\\n' > /usr/local/bin/kubectl
      volume() { mkdir "$1" && head -c "${2:-1}" /dev/zero > "$1/data"; }
      volume pvc-1a_shop_one
      """;

  private String run(String name, String... arguments) throws IOException {
    return script("volumes/" + name)
        + Stream.of(arguments).map(word -> " " + Shell.quote(word)).collect(Collectors.joining())
        + "\n";
  }

  private String cleanUp(Duration keep) throws IOException {
    return installed(VolumeCleanupFeature.script("w1", keep, PARENT)) + " > /dev/null\n";
  }

  private NodeDisks after(String lines) throws IOException, InterruptedException {
    Result result = sandbox(PREPARE + "set -e\n" + lines + run("disks/scan", PARENT));
    assertThat(result.err()).isEmpty();
    return NodeDisks.parse("w1", result.out());
  }

  private static List<String> locations(NodeDisks disks) {
    return disks.directories().stream()
        .map(one -> one.location().substring(PARENT.length() + 1))
        .toList();
  }

  @Test
  void aDirectoryHasItsClaimAndItsCluster() throws Exception {
    NodeDisks disks =
        after("mkdir lost+found pvc-2b_shop_two.0123abcd\n" + cleanUp(Duration.ofDays(7)));

    assertThat(disks.cluster()).isEqualTo("ours");
    assertThat(disks.directories())
        .map(one ->
            one.claim().map(ClaimName::toString).orElse("-")
                + " "
                + one.recorded("cluster")
                + " "
                + one.isEmpty())
        .containsExactlyInAnyOrder("shop/one ours false", "shop/two ours true", "-  true");
    assertThat(disks.inPlace(ONE).orElseThrow().properties().accessModes())
        .containsExactly("ReadWriteOncePod");
  }

  @Test
  void aRetiredDirectoryLeavesAFileAndReturnsWhole() throws Exception {
    String retire = run("disks/retire", "replaced undo", ONE);
    assertThat(
            after(
                    retire
                        + retire
                        + "[ -f pvc-1a_shop_one ] && [ $(stat -c %a .kept) = 700 ] || exit\n")
                .directories())
        .singleElement()
        .matches(one ->
            one.path().equals(ONE)
                && one.place() == VolumeDirectory.Place.KEPT
                && one.recorded("replaced").equals("undo"));

    VolumeDirectory back =
        after(
                run("disks/record", ONE, "claim shop/other\nsince 0")
                    + retire
                    + run("disks/activate", ONE))
            .inPlace(ONE)
            .orElseThrow();

    assertThat(back.isEmpty()).isFalse();
    assertThat(back.activated()).isPresent();
    assertThat(back.claim()).contains(new ClaimName("shop", "other"));
  }

  @Test
  void activationNeverReplacesData() throws Exception {
    Result result =
        sandbox(
            PREPARE
                + run("disks/retire", "", ONE)
                + "rm pvc-1a_shop_one; volume pvc-1a_shop_one\n"
                + run("disks/activate", ONE)
                + "echo $?; find . -name data | wc -l");

    assertThat(result.out().lines()).containsExactly("1", "2");
  }

  @Test
  void theProvisionerKeepsDataAndDeletesOnlyEmptyDirectories() throws Exception {
    String teardown = "sh " + input(Scripts.resource("volumes/disks/teardown.sh"));

    assertThat(
            locations(
                after(
                    """
                    mkdir pvc-2b_shop_empty; volume reused
                    for name in pvc-1a_shop_one pvc-1a_shop_one pvc-2b_shop_empty missing reused; do VOL_DIR=$PWD/$name %s -p ignored; done
                    [ -f pvc-1a_shop_one ] && [ ! -e reused ] || exit
                    """
                        .formatted(teardown))))
        .map(name -> name.replaceFirst("\\d{10}$", "TIME"))
        .containsExactlyInAnyOrder(".deleted/pvc-1a_shop_one", ".deleted/reused.TIME");
  }

  @Test
  void aDeletedDirectoryStaysUntilItsTimeIsOverAndNoOtherIsTouched() throws Exception {
    String volumes =
        "volume pvc-2b_shop_kept; volume pvc-3c_shop_deleted\n"
            + run("disks/retire", "", PARENT + "/pvc-2b_shop_kept")
            + run("disks/teardown", PARENT + "/pvc-3c_shop_deleted");

    assertThat(locations(after(volumes + cleanUp(Duration.ofHours(1))))).hasSize(3);
    assertThat(
            locations(
                after(
                    volumes
                        + cleanUp(Duration.ZERO)
                        + "grep -q DeletedVolumeExpired /run/events\n")))
        .containsExactlyInAnyOrder("pvc-1a_shop_one", ".kept/pvc-2b_shop_kept");
  }

  @Test
  void aShortDiskLosesOnlyItsOldestDeletedDirectories() throws Exception {
    String volumes =
        "volume pvc-9_shop_older 5000000; volume pvc-2_shop_newer 5000000\n"
            + run("disks/teardown", PARENT + "/pvc-9_shop_older")
            + "until touch /run/now && [ /run/now -nt pvc-9_shop_older ]; do :; done\n"
            + run("disks/teardown", PARENT + "/pvc-2_shop_newer");
    assertThat(after(volumes).spaces()).singleElement().matches(NodeDisks.Space::isFull);

    NodeDisks disks =
        after(
            volumes
                + cleanUp(Duration.ofDays(7))
                + "grep -q 'type: Warning, reason: DeletedVolumeEvicted.*shop_older'"
                + " /run/events\n");

    assertThat(locations(disks))
        .containsExactlyInAnyOrder("pvc-1a_shop_one", ".deleted/pvc-2_shop_newer");
    assertThat(disks.spaces()).noneMatch(NodeDisks.Space::isShort);
  }

  @Test
  void aCopyIsDeletedWhereverItIsUnlessAContainerHasMountedIt() throws Exception {
    assertThat(
            after(
                    run("disks/retire", "", ONE)
                        + run("delete", ONE)
                        + "[ -f pvc-1a_shop_one ] && [ -z \"$(find . -name data)\" ] || exit\n")
                .cluster())
        .isEqualTo("ours");

    Result result =
        sandbox(
            PREPARE
                + "mkdir -p /run/kubernetes.io~local-volume/a /run/container; mount --bind"
                + " pvc-1a_shop_one /run/kubernetes.io~local-volume/a\n"
                + run("unused", ONE)
                + "mount --bind pvc-1a_shop_one /run/container\n"
                + run("unused", ONE)
                + run("delete", ONE)
                + "ls /run/container");

    assertThat(result.out().lines()).containsExactly("unused", "data");
  }

  @Test
  void theServiceKnowsTheConfiguredParent() {
    assertThat(
            VolumeCleanupFeature.parent(new ChartValues(List.of(), "path: /mnt//data/", Map.of())))
        .isEqualTo("/mnt/data");
    assertThat(VolumeCleanupFeature.parent(ChartValues.NONE))
        .isEqualTo("/opt/local-path-provisioner");
  }
}
