package dev.mainstay.features.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.ApiRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BlockKubeletsTest {
  @Test
  void thePolicyMatchesOnlyTheKubeletsOfTheNodes() {
    assertThat(new BlockKubelets(List.of("a", "b")).requests())
        .map(ApiRequest::body)
        .satisfiesExactly(
            policy ->
                assertThat(policy)
                    .contains(
                        "username in ['system:node:a','system:node:b']",
                        "\"a b\"",
                        "\"expression\":\"false\""),
            binding -> assertThat(binding).contains("\"policyName\":\"mainstay-retired-nodes\""));
  }
}
