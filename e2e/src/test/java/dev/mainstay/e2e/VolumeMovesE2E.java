package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import dev.mainstay.playground.HostOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Moves of volumes between listed nodes, and what can interrupt them. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class VolumeMovesE2E {
  private static final Cluster CLUSTER = new Cluster("moving", Program.here());
  private static final List<String> WORKERS = List.of("w1", "w2");
  private static final FilesApp APP = new FilesApp(CLUSTER, "files");

  private static final List<String> STEPS =
      List.of(
          "connecting the nodes",
          "copying while the pods run",
          "releasing the claims",
          "stopping the pods",
          "finishing the copy",
          "binding the claims",
          "waiting for a ready pod",
          "deleting the old copy");

  private static String fingerprint = "";

  @BeforeAll
  static void create() throws IOException {
    CLUSTER.down();
    CLUSTER.succeeds("playground", "up", "--masters", "1", "--workers", "2", "--hosts-only");
    CLUSTER.set("addons", "{local-storage: {}}");
    CLUSTER.succeeds("apply", "--yes");
    fingerprint = APP.create().fingerprint();
  }

  @AfterAll
  static void delete() {
    CLUSTER.down();
  }

  private static String other(String node) {
    return node.equals("w1") ? "w2" : "w1";
  }

  private static String[] move(String target) {
    return new String[] {"volumes", "move", APP.claim(), "--to", target, "-v", "--timeout", "90s"};
  }

  private static void isCompleteOn(String node) {
    APP.isCompleteOn(node, WORKERS);
    assertThat(APP.fingerprint()).isEqualTo(fingerprint);
    assertThat(CLUSTER.kubectl("-n kube-system get configmaps")).doesNotContain("mainstay-volume");
  }

  /** Starts a move, and freezes its process when it reports {@code step}. */
  private static Program.Running pausedAt(String step, String target) {
    Program.Running move = CLUSTER.program.start(CLUSTER.with(move(target)));
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(10))
        .until(() ->
            (Files.readString(move.err()) + Files.readString(move.out())).contains(step)
                || !move.process().isAlive());
    assertThat(move.process().isAlive()).as(() -> move.await().toString()).isTrue();
    signal(move, "STOP");
    return move;
  }

  private static void signal(Program.Running run, String signal) {
    Program.local("sh", "-c", "kill -" + signal + " " + run.process().pid());
  }

  /** The lock of a killed run is released a moment later. */
  private static Program.Result afterUnlock(String... arguments) {
    return await()
        .atMost(Duration.ofMinutes(5))
        .until(() -> CLUSTER.mainstay(arguments), result -> result.exit() != 7);
  }

  private static void resume(String target) {
    Program.Result resumed = afterUnlock(move(target));
    assertThat(resumed.exit()).as(resumed.toString()).isZero();
    isCompleteOn(target);
  }

  private static String refusal(String... arguments) {
    Program.Result result = afterUnlock(arguments);
    assertThat(result.exit()).as(result.toString()).isEqualTo(6);
    return result.err();
  }

  @Test
  @Order(1)
  void aMoveKeepsMetadataAndEveryChangeAndEditsNoObject() {
    String objects =
        "get pvc,statefulset -o jsonpath='{.items[*].metadata.uid} {.items[*].metadata.annotations}"
            + " {.items[*].spec}'";
    String before = CLUSTER.kubectl(objects);
    String target = other(APP.node());
    assertThat(CLUSTER.on(target, "ls /usr/local/lib/mainstay")).doesNotContain("rsync", "restic");
    APP.run("echo old > same; touch -d 2020-01-01 same; touch deleted");
    String directory = APP.run("pwd").strip();

    Program.Running move = pausedAt("releasing the claims", target);
    CLUSTER.on(
        other(target),
        "cd " + directory + "; echo new > same; touch -d 2020-01-01 same; rm deleted");
    signal(move, "CONT");
    Program.Result moved = move.await();

    assertThat(moved.exit()).as(moved.toString()).isZero();
    assertThat(moved.toString()).contains("These pods pause", "default/files-0");
    isCompleteOn(target);
    assertThat(APP.run("cat same; ls")).contains("new").doesNotContain("deleted");
    assertThat(CLUSTER.kubectl(objects)).isEqualTo(before);
    assertThat(CLUSTER.succeeds(move(target)).toString()).contains("is already on");
    assertThat(CLUSTER.succeeds("volumes", "list").out())
        .containsPattern("data-files-0 +" + target + " +3 MB +wait +off");
    countsFilesOfAnotherDevice(target);
    WORKERS.forEach(
        node -> assertThat(CLUSTER.on(node, "ls /run/mainstay")).doesNotContain("volume-move"));
    CLUSTER.applyChangesNothing();
  }

  private static void countsFilesOfAnotherDevice(String node) {
    String mount = APP.run("pwd").strip() + "/mount";
    CLUSTER.on(
        node,
        "mkdir %1$s && mount -t tmpfs tmpfs %1$s && fallocate -l 2MB %1$s/file".formatted(mount));
    String list = CLUSTER.succeeds("volumes", "list").out();
    CLUSTER.on(node, "umount %1$s && rmdir %1$s".formatted(mount));
    assertThat(list).contains(" 5 MB ");
  }

  @Test
  @Order(2)
  void anImpossibleMoveIsRefusedBeforeAnythingStops() {
    String pod = "get pod files-0 -o jsonpath='{.metadata.uid}'";
    String before = CLUSTER.kubectl(pod);
    String target = other(APP.node());

    assertThat(refusal(move("m1"))).contains("does not tolerate the taint");
    CLUSTER.on(target, "mount -t tmpfs -o size=1m tmpfs " + FilesApp.PARENT);
    assertThat(refusal(move(target))).contains("the data needs 3 MB");
    CLUSTER.on(target, "umount " + FilesApp.PARENT);
    CLUSTER.kubectl("create pdb files --selector app=files --min-available 1");
    assertThat(refusal(move(target))).contains("disruption budget");
    CLUSTER.kubectl("delete pdb files");
    CLUSTER.kubectl(
        "run bare --image %s --overrides '{\"spec\":{\"volumes\":[{\"name\":\"d\",\"persistentVolumeClaim\":{\"claimName\":\"data-files-0\"}}]}}' -- sleep 600"
            .formatted(FilesApp.image(CLUSTER)));
    CLUSTER.kubectl("wait --for condition=Ready pod/bare");
    assertThat(refusal(move(target))).contains("has no controller");
    CLUSTER.kubectl("delete pod bare --now");

    assertThat(CLUSTER.kubectl(pod)).isEqualTo(before);
    isCompleteOn(other(target));
  }

  @Test
  @Order(3)
  void theSameCommandFinishesAMoveThatWasKilledAtAnyStep() {
    for (String step : STEPS) {
      String target = other(APP.node());
      pausedAt(step, target).kill();
      resume(target);
    }
  }

  /** pv-migrate 474: a repeated copy needed room for the data twice. */
  @Test
  @Order(4)
  void aRepeatedCopyNeedsNoRoomForASecondOne() {
    String source = APP.node();
    String target = other(source);
    APP.run("head -c 30000000 /dev/urandom > z-large");
    String directory = APP.run("pwd").strip();
    CLUSTER.on(target, "mount -t tmpfs -o size=45m tmpfs " + FilesApp.PARENT);
    pausedAt("releasing the claims", target).kill();
    CLUSTER.on(source, "cd " + directory + "; mkdir a; mv z-large a");

    resume(target);
    APP.run("rm a/z-large");
    resume(source);
    CLUSTER.on(target, "umount " + FilesApp.PARENT);
  }

  @Test
  @Order(5)
  void anUnfinishedMoveIsReportedKeepsBothNodesAndCanBeUndone() throws IOException {
    String source = APP.node();
    pausedAt("finishing the copy", other(source)).kill();

    assertThat(CLUSTER.status().findValuesAsString("code")).contains("volume-transfer-unfinished");
    Path file = CLUSTER.playground.clusterFile();
    String original = Files.readString(file);
    try {
      for (String node : WORKERS) {
        Files.writeString(file, original.replaceFirst("  " + node + ": .*\n", ""));
        assertThat(refusal("apply", "--yes", "--remove", node, "--abandon-volumes"))
            .contains("volume-transfer-unfinished");
      }
    } finally {
      Files.writeString(file, original);
    }
    CLUSTER.succeeds("volumes", "undo", APP.claim(), "--yes");
    isCompleteOn(source);
  }

  @Test
  @Tag("long")
  @Order(6)
  void theSameCommandFinishesAMoveWhoseNodesWereStoppedAtAnyStep() throws InterruptedException {
    for (String step : STEPS) {
      for (boolean stopsSource : List.of(true, false)) {
        String target = other(APP.node());
        NodeName stopped = new NodeName(stopsSource ? other(target) : target);
        Program.Running move = pausedAt(step, target);
        CLUSTER.playground.stop(stopped);
        signal(move, "CONT");
        boolean endedAlone = move.process().waitFor(Duration.ofSeconds(3));
        Instant booted = Instant.now();
        CLUSTER.playground.start(stopped);
        System.out.printf(
            "e2e: stopped %s while %s: exit %d, alone %s%n",
            stopsSource ? "the source" : "the target", step, move.await().exit(), endedAlone);
        awaitReadySince(stopped, booted);
        resume(target);
      }
    }
  }

  /** A Node stays Ready for a while after its machine has stopped. */
  private static void awaitReadySince(NodeName node, Instant boot) {
    String query =
        "get node %s.moving.internal -o jsonpath='{range .status.conditions[?(@.type==\"Ready\")]}{.status} {.lastHeartbeatTime}{end}'"
            .formatted(node);
    await()
        .atMost(Duration.ofMinutes(2))
        .until(
            () -> CLUSTER.kubectl(query).split(" ", 2),
            words -> words[0].equals("True") && Instant.parse(words[1]).isAfter(boot));
  }

  @Test
  @Order(7)
  void theReplacementOfAListedNodeDiscardsAReplicaOnlyAfterItIsFenced() throws IOException {
    String dead = other(APP.node());
    CLUSTER.kubectl(
        """
        apply -f - <<'EOF'
        {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: pair}, spec: {replicas: 2, selector: {matchLabels: {app: pair}},
          template: {metadata: {labels: {app: pair}}, spec: {terminationGracePeriodSeconds: 0,
            affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: pair}}}]}},
            containers: [{name: app, image: '%s', command: [sleep, '3600'], volumeMounts: [{name: data, mountPath: /data}]}]}},
          volumeClaimTemplates: [{metadata: {name: data, annotations: {mainstay.dev/on-node-loss: discard}},
            spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}]}}
        EOF
        """
            .formatted(FilesApp.image(CLUSTER)));
    CLUSTER.kubectl("rollout status statefulset/pair --timeout 90s");
    String claims = "get pvc -l app=pair -o jsonpath='{.items[*].metadata.uid}'";
    List<String> before = List.of(CLUSTER.kubectl(claims).split(" ", -1));
    NodeName name = new NodeName(dead);
    CLUSTER.playground.remove(name);
    CLUSTER.playground.add(Role.WORKER, name, HostOptions.DEFAULT);
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(
        file, Files.readString(file).replaceFirst(dead + ": .*", CLUSTER.playground.line(name)));
    String node = dead + ".moving.internal";
    CLUSTER.kubectl("wait --for condition=Ready=Unknown --timeout 90s node/" + node);
    String[] replace = {"apply", "--yes", "--replace", dead, "--accept-new-host-keys"};

    assertThat(refusal(replace)).contains("nothing confirms that the machine is off");
    assertThat(CLUSTER.kubectl(claims)).contains(before);
    CLUSTER.kubectl(
        "taint node " + node + " node.kubernetes.io/out-of-service=nodeshutdown:NoExecute");
    CLUSTER.succeeds(replace);

    CLUSTER.kubectl("rollout status statefulset/pair --timeout 90s");
    assertThat(CLUSTER.kubectl(claims).split(" ", -1))
        .hasSize(2)
        .filteredOn(before::contains)
        .hasSize(1);
    CLUSTER.kubectl("delete statefulset/pair pvc/data-pair-0 pvc/data-pair-1");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !CLUSTER.kubectl("get pv").contains("data-pair"));
  }

  @Test
  @Order(8)
  void removingAListedNodeMovesItsVolumes() throws IOException {
    String source = APP.node();
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(file, Files.readString(file).replaceFirst("  " + source + ": .*\n", ""));

    assertThat(CLUSTER.mainstay("plan", "--abandon-volumes").toString())
        .contains("this data is lost: the local volume " + APP.claim())
        .doesNotContain("volumes/move");
    assertThat(CLUSTER.mainstay("plan").toString())
        .contains("move " + APP.claim(), "has 3 MB", "pause")
        .doesNotContain("data-will-be-lost");
    assertThat(CLUSTER.mainstay("apply", "--yes", "--move-volumes").toString())
        .contains("apply --remove " + source + " --move-volumes --yes");
    CLUSTER.succeeds("apply", "--yes", "--remove", source);

    isCompleteOn(other(source));
    CLUSTER.applyChangesNothing();
  }
}
