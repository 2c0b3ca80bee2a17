package dev.mainstay.features.drill.nodedown;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class WorkloadRisksTest {
  @Test
  void listsOnlyWhatDependsOnTheNodeAlone() {
    String pods =
        """
        shop db-0 w1 StatefulSet db
        test db-0 w10 StatefulSet db
        shop cart-a w1 ReplicaSet cart
        shop cart-b w1 ReplicaSet cart
        shop web-a w1 ReplicaSet web
        shop web-b w10 ReplicaSet web
        shop debug w1
        shop logs-a w1 DaemonSet logs
        shop static-w1 w1 Node w1
        """;
    assertThat(
            WorkloadRisks.of(
                "w1", pods, Map.of("w1", List.of("shop/data"), "w10", List.of("test/data"))))
        .containsExactly(
            "StatefulSet shop/db: its only replica runs on this node",
            "ReplicaSet shop/cart: all 2 replicas run on this node",
            "Pod shop/debug: it has no controller, so nothing recreates it",
            "Volume shop/data: its data is only on this node");
  }
}
