package dev.mainstay.cluster.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class TestVolumeTest {
  @ParameterizedTest
  @CsvSource({
    "Delete, csi, fast, claimRef, true",
    "Delete, csi, slow, capacity, true",
    "Delete, csi, fast, capacity, false",
    "Retain, csi, fast, claimRef, false",
    "Delete, kubernetes.io/no-provisioner, fast, claimRef, false"
  })
  void aClaimNeitherLeavesAVolumeNorTakesAnExistingOne(
      String policy, String provisioner, String classOfVolume, String field, boolean isSafe) {
    JsonNode storageClass =
        JsonMapper.shared()
            .valueToTree(
                Map.of(
                    "metadata",
                    Map.of("name", "fast"),
                    "reclaimPolicy",
                    policy,
                    "provisioner",
                    provisioner));
    JsonNode volumes =
        JsonMapper.shared()
            .valueToTree(
                Map.of(
                    "items",
                    List.of(
                        Map.of(
                            "spec", Map.of("storageClassName", classOfVolume, field, Map.of())))));
    assertThat(TestVolume.whyUnsafe(storageClass, volumes).isEmpty()).isEqualTo(isSafe);
  }
}
