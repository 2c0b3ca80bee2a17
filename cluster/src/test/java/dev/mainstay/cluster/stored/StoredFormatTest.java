package dev.mainstay.cluster.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StoredFormatTest {
  private static final ClusterSpec SPEC =
      ClusterFile.decode(
              "name: demo\nkubernetes: 1.36.3\nmasters: {m1: 192.0.2.11}\n",
              Path.of("cluster.yaml"),
              Path.of("/"))
          .spec()
          .orElseThrow();
  private static final ClusterDescription DESCRIPTION = new ClusterDescription(SPEC, List.of());
  private static final String STORED =
      ClusterDescription.tree(DESCRIPTION.manifest("id"))
          .path("data")
          .path("cluster.json")
          .asString("");

  @Test
  void aConfigurationFromAReleaseWithoutVersionsIsReadAndStoredAgain() {
    String released = STORED.replace(",\"format\":6", "");

    assertThat(released).isNotEqualTo(STORED);
    for (String stored :
        List.of(
            STORED,
            released,
            STORED.replace("\"format\":6", "\"format\":4"),
            STORED.replace("\"format\":6", "\"format\":5"))) {
      assertThat(StoredFormat.problem(stored, ClusterApi.recordedIn(stored).isPresent())).isEmpty();
      assertThat(DESCRIPTION.isStoredIn(stored, "id")).isEqualTo(stored.equals(STORED));
      assertThat(ClusterApi.recordedIn(stored)).isPresent();
    }
  }

  /** The scripts that verify a snapshot search its raw bytes for this text. */
  @Test
  void theDocumentStartsWithTheClusterId() {
    assertThat(STORED).startsWith("{\"clusterId\":\"id\",\"name\":\"demo\"");
  }

  @Test
  void aNewerFormatIsRefused() {
    assertThatThrownBy(
            () -> StoredFormat.refuseNewer(STORED.replace("\"format\":6", "\"format\":7")))
        .isInstanceOfSatisfying(
            Failure.Refused.class,
            refused ->
                assertThat(refused.code()).isEqualTo(StoredError.STORED_CONFIGURATION_TOO_NEW));
  }

  @Test
  void aDamagedConfigurationIsAWarning() {
    for (String stored : List.of(STORED.substring(20), STORED.replace("masters:", "mastres:"))) {
      assertThat(StoredFormat.problem(stored, ClusterApi.recordedIn(stored).isPresent()))
          .get()
          .extracting(Problem::code, Problem::isError)
          .containsExactly(StoredError.STORED_CONFIGURATION_DAMAGED, false);
      assertThat(DESCRIPTION.isStoredIn(stored, "id")).isFalse();
    }
  }
}
