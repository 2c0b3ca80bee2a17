package dev.mainstay.features.volumes.loss;

import static dev.mainstay.features.volumes.VolumeObjects.CLAIM;
import static dev.mainstay.features.volumes.VolumeObjects.claim;
import static dev.mainstay.features.volumes.VolumeObjects.node;
import static dev.mainstay.features.volumes.VolumeObjects.pod;
import static dev.mainstay.features.volumes.VolumeObjects.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.controller.volumes.Backup;
import dev.mainstay.controller.volumes.ClaimOptions;
import dev.mainstay.features.volumes.ClusterVolumes;
import dev.mainstay.features.volumes.LossPolicy;
import dev.mainstay.features.volumes.placement.Scheduling;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The node w1 is dead. */
final class LostVolumesTest {
  private static String whyNot(String controller, JsonNode... others) {
    List<JsonNode> pods =
        Stream.concat(Stream.of(pod("db-0", "w1", "data", "")), Stream.of(others)).toList();
    Scheduling cluster =
        new Scheduling(
            Stream.of("w1", "w2", "w3").<JsonNode>map(name -> node(name, "", "")).toList(),
            pods,
            List.of(),
            ClusterVolumes.of(List.of(), List.of(), List.of(), List.of(), List.of()));
    return LostVolumes.whyNotReplicated(
            yaml("{metadata: {uid: s1}, %s}", controller), List.of(CLAIM), "w1", cluster)
        .orElse("discard");
  }

  private static ObjectNode replica(String node) {
    return pod("db-on-" + node, node, "data-" + node, "");
  }

  @Test
  void aReplicaIsDiscardedOnlyWhileAllOthersAreReady() {
    assertThat(whyNot("spec: {replicas: 3}", replica("w2"), replica("w3"))).isEqualTo("discard");
    assertThat(whyNot("spec: {replicas: 1}")).contains("no other replica");
    assertThat(whyNot("spec: {instances: 3}", replica("w2"))).contains("only 1 of its 2");
    assertThat(whyNot("spec: {replicas: 3}", replica("w1"), replica("w2")))
        .contains("only 1 of its 2");
    assertThat(whyNot("spec: {replicas: 3}", replica("deleted"), replica("w2")))
        .contains("only 1 of its 2");
  }

  /** Bitnami 15783: an etcd member does not rejoin after its claim was discarded. */
  @Test
  void aReplicaThatHasNotRejoinedPreventsTheNextDiscard() {
    ObjectNode crashing = replica("w3");
    crashing.remove("status");

    assertThat(whyNot("spec: {replicas: 3}", replica("w2"), crashing)).contains("only 1 of its 2");
  }

  @Test
  void aPrimaryIsNotDiscardedBeforeItsFailover() {
    assertThat(whyNot("spec: {instances: 2}, status: {currentPrimary: data}", replica("w2")))
        .contains("still the primary");
  }

  private static LossPolicy policy(String ofClaim, String ofClass) {
    return LossPolicy.of(new ClaimOptions(claim(ofClaim), claim(ofClass)));
  }

  @Test
  void theClaimOverridesItsClassAndAMistakeWaits() {
    String key = LossPolicy.ANNOTATION + ": ";

    assertThat(policy("", "").word()).isEqualTo("wait");
    assertThat(policy("", key + "discard").word()).isEqualTo("discard");
    assertThat(policy(key + "wait", key + "discard").word()).isEqualTo("wait");
    for (String value : List.of("Discard", "restore")) {
      assertThat(policy(key + value, "").word()).isEqualTo("wait");
      assertThat(policy(key + value, "").mistake()).isPresent();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "CONSISTENT, 3600, restore",
    "CONSISTENT, 3601, older than 1h",
    "LIVE, 1, changed",
    "DUMP, 1, import"
  })
  void onlyARecentConsistentBackupIsRestored(Backup.Kind kind, long age, String expected) {
    LossPolicy policy = policy(LossPolicy.ANNOTATION + ": restore", LossPolicy.MAX_AGE + ": 1h");

    assertThat(
            policy
                .objection(
                    Optional.of(new Backup("0".repeat(64), 0, 1, kind)), Instant.ofEpochSecond(age))
                .orElse("restore"))
        .contains(expected);
    assertThat(policy.objection(Optional.empty(), Instant.EPOCH)).isPresent();
  }
}
