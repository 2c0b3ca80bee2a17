package dev.mainstay.cluster.nodes.drain;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.api.ApiLists;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.plan.PlanError;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.model.Problem;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FindBlockingBudgetsTest {
  private static final String WEB = "\"selector\": {\"matchLabels\": {\"app\": \"web\"}}";
  private static final String POD =
      """
      {"metadata": {"namespace": "shop", "name": "web-1", "labels": {"app": "web"}, "ownerReferences": [{"kind": "ReplicaSet"}]},
       "status": {"conditions": [{"type": "Ready", "status": "True"}]}}
      """;

  private static String budget(
      String name, String spec, int allowed, int healthy, int required, int expected) {
    return """
    {"metadata": {"namespace": "shop", "name": "%s"}, "spec": {%s},
     "status": {"disruptionsAllowed": %d, "currentHealthy": %d, "desiredHealthy": %d, "expectedPods": %d}}\
    """
        .formatted(name, spec, allowed, healthy, required, expected);
  }

  private static List<Problem> problems(String pod, String... budgets) {
    FakeHosts hosts = new FakeHosts();
    hosts.api.list("/apis/policy/v1/poddisruptionbudgets", budgets).list("/api/v1/pods", pod);
    return FindBlockingBudgets.problems(
        new ApiLists("the test", new RemoteScripts(hosts), Fixture.spec(1, 0).masters()),
        List.of("w1.demo.internal"));
  }

  @Test
  void namesTheBudgetAndThePod() {
    assertThat(problems(POD, budget("web", WEB, 0, 1, 1, 1)))
        .containsExactly(
            Problem.warning(
                PlanError.DRAIN_BLOCKED_BY_BUDGET,
                "w1",
                "the node cannot be drained: the PodDisruptionBudget shop/web allows no eviction (1"
                    + " of 1 pods are healthy, and it requires 1). Affected pods: shop/web-1",
                "Add a replica, or relax the PodDisruptionBudget."));
    assertThat(problems(POD, budget("web", WEB, 0, 2, 2, 3)).getFirst().advice())
        .startsWith("Repair the unhealthy pods");
  }

  @Test
  void evaluatesSelectorsAsKubernetesDoes() {
    String term =
        "\"selector\": {\"matchExpressions\": [{\"key\": \"app\", \"operator\": \"%s\", \"values\":"
            + " [\"web\"]}]}";
    for (String selector :
        List.of("\"selector\": {}", term.formatted("In"), term.formatted("Exists"))) {
      assertThat(problems(POD, budget("web", selector, 0, 1, 1, 1))).as(selector).hasSize(1);
    }
    for (String selector :
        List.of(
            "",
            WEB.replace("web", "db"),
            term.formatted("NotIn"),
            term.formatted("DoesNotExist"))) {
      assertThat(problems(POD, budget("web", selector, 0, 1, 1, 1))).as(selector).isEmpty();
    }
  }

  @Test
  void twoBudgetsForOnePodBlockItsEviction() {
    assertThat(
            problems(POD, budget("a", WEB, 1, 2, 1, 2), budget("b", WEB, 1, 2, 1, 2))
                .getFirst()
                .what())
        .contains("shop/a and shop/b select the same pods");
  }

  @Test
  void ignoresPodsThatCanBeEvictedOrStay() {
    assertThat(problems(POD, budget("web", WEB, 1, 2, 1, 2))).isEmpty();
    assertThat(problems(POD.replace("ReplicaSet", "DaemonSet"), budget("web", WEB, 0, 1, 1, 1)))
        .isEmpty();
    assertThat(problems(POD.replace("shop", "other"), budget("web", WEB, 0, 1, 1, 1))).isEmpty();
    String unready = POD.replace("True", "False");
    assertThat(problems(unready, budget("web", WEB, 0, 0, 1, 1))).hasSize(1);
    assertThat(
            problems(
                unready,
                budget(
                    "web", WEB + ", \"unhealthyPodEvictionPolicy\": \"AlwaysAllow\"", 0, 0, 1, 1)))
        .isEmpty();
  }
}
