package dev.mainstay.features.autopilot.scaling;

import static dev.mainstay.features.autopilot.scaling.FakeCluster.cpu;
import static dev.mainstay.features.autopilot.scaling.FakeCluster.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.controller.api.DisruptionBudget;
import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.features.servers.providers.LoadBalancer;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.autopilot.Change;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** The node app1 is busy but has some room, and app2 is idle. */
final class ShrinkTest {
  private static final Duration LONG = Duration.ofHours(2);

  private final FakeCluster cluster = new FakeCluster("", "app: {count: {min: 1, max: 5}}");

  ShrinkTest() {
    cluster.join("app1", "small", "a");
    cluster.join("app2", "small", "b");
    cluster.add("busy", 1, "app1", cpu("1200m"));
  }

  private void stays(String why) throws InterruptedException {
    assertThat(cluster.awaitRemoval(Duration.ofMinutes(20))).isEmpty();
    assertThat(cluster.explanation()).startsWith("app2 is idle, but stays").contains(why);
    assertThat(cluster.needs().alerts()).isEmpty();
  }

  @Test
  void aNodeLeavesAfterItHasBeenUnneededWithoutABreak() throws Exception {
    cluster.add("web", 1, "app2", cpu("500m") + ", volumes: [{emptyDir: {}}]");
    assertThat(cluster.awaitRemoval(Duration.ofMinutes(8))).isEmpty();
    cluster.add("peak", 1, "app2", cpu("500m"));
    assertThat(cluster.awaitRemoval(Duration.ofMinutes(2))).isEmpty();
    cluster.pods.removeLast();
    assertThat(cluster.awaitRemoval(Duration.ofMinutes(9))).isEmpty();
    assertThat(cluster.awaitRemoval(Duration.ofMinutes(3)))
        .map(Change::node)
        .containsExactly("app2");
  }

  @Test
  void aGroupKeepsItsMinimum() throws Exception {
    cluster.pods.clear();
    assertThat(cluster.awaitRemoval(LONG)).hasSize(1);
    cluster.remove("app2");
    assertThat(cluster.awaitRemoval(LONG)).isEmpty();
  }

  @Test
  void aNodeThatIsDownOrLeavingDoesNotCountTowardTheMinimum() throws Exception {
    cluster.edit("app1", node -> node.withObject("/status").putArray("conditions"));
    cluster.join("app3", "small", "a", "mainstay-leaving");
    assertThat(cluster.assess().unneeded()).isEmpty();
    assertThat(cluster.explanation()).isEmpty();
  }

  @Test
  void aNodeIsNeverExchangedForACheaperOne() throws Exception {
    cluster.remove("app2");
    cluster.join("app3", "large", "b");
    cluster.add("web", 1, "app3", cpu("1"));
    assertThat(cluster.awaitRemoval(LONG)).isEmpty();
    assertThat(cluster.needs().growth()).isEmpty();
    assertThat(cluster.explanation()).contains("app3 is idle", "fits on no other node");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ownerReferences: []                                                    | has no controller
          ownerReferences: [{kind: Job, controller: true}]                       | running Job
          annotations: {karpenter.sh/do-not-disrupt: "true"}                     | forbids its eviction
          annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false"} | forbids its eviction
          """)
  void aPodThatMustNotBeEvictedKeepsItsNode(String metadata, String why) throws Exception {
    ObjectNode pod = cluster.podObject("web", "web", "app2", "");
    pod.withObject("/metadata").setAll(yaml(metadata).asObject());
    cluster.pods.add(GoJson.read(pod, Pod.class));
    stays(why);
  }

  @ParameterizedTest
  @CsvSource({
    "cluster-autoscaler.kubernetes.io/scale-down-disabled",
    "karpenter.sh/do-not-disrupt"
  })
  void anAnnotationKeepsANode(String key) throws Exception {
    cluster.edit("app2", node -> node.withObject("/metadata/annotations").put(key, "true"));
    stays("its Node has the annotation " + key);
  }

  @Test
  void dataKeepsANode() throws Exception {
    cluster.data.put("app2", List.of("the volume shop/data"));
    stays("it has data: the volume shop/data");
  }

  @Test
  void aBudgetKeepsANode() throws Exception {
    cluster.add("web", 1, "app2", "");
    cluster.budgets.add(
        GoJson.read(
            yaml("{metadata: {namespace: shop, name: all}, spec: {selector: {}}}"),
            DisruptionBudget.class));
    stays("PodDisruptionBudget all");
  }

  @Test
  void aCordonOfAPersonKeepsANodeButAnInterruptedDrainIsReverted() throws Exception {
    cluster.edit("app2", node -> node.withObject("/spec").put("unschedulable", true));
    stays("it is cordoned");
    assertThat(cluster.assess().growth()).isEmpty();
    cluster.edit(
        "app2",
        node -> node.withObject("/metadata/annotations").put("mainstay.dev/leaving", "true"));
    assertThat(cluster.assess().growth())
        .map(Change::describe)
        .containsExactly("put app2 into service");
  }

  @Test
  void aServerStaysUntilItsPaidHourEnds() throws Exception {
    cluster.isBilledHourly = true;
    stays("its paid hour ends");
    assertThat(cluster.awaitRemoval(LONG)).hasSize(1);
    assertThat(Duration.between(FakeCluster.START, cluster.now).toMinutes()).isBetween(45L, 46L);
  }

  @Test
  void eachFailedDrainDelaysTheNextOneForLonger() throws Exception {
    for (int minutes : List.of(30, 60, 120)) {
      List<Change> removal = cluster.awaitRemoval(Duration.ofMinutes(15));
      cluster.record(removal, Optional.of("the pods are not ready"));
      assertThat(cluster.explanation()).contains("the pods are not ready");
      assertThat(cluster.awaitRemoval(Duration.ofMinutes(minutes))).isEmpty();
    }
  }

  @Test
  void onlyAMarkedServerOfAScaledGroupIsDeletedWithoutAWait() throws Exception {
    cluster.order("app7", "small", "a");
    cluster.order("other1", "small", "a", "mainstay-leaving");
    assertThat(cluster.needs().removal()).isEmpty();
    cluster.order("app8", "small", "a", "mainstay-leaving");
    assertThat(cluster.awaitRemoval(Duration.ofMinutes(2)))
        .map(Change::node)
        .containsExactly("app8");
  }

  @Test
  void theOnlyHealthyTargetOfTheLoadBalancerStays() throws Exception {
    FakeCluster site =
        new FakeCluster(
            "",
            "app: {count: {min: 1, max: 5}}",
            "autopilot: {scale: {}}\naddons: {ingress: {expose: provider}}");
    Stream.of("app1", "app2", "app3").forEach(name -> site.join(name, "small", "a"));
    site.balancer =
        Optional.of(
            new LoadBalancer(
                "",
                Optional.empty(),
                List.of(),
                List.of(),
                Map.of("app1", "healthy", "app2", "unhealthy"),
                Map.of(),
                true));
    assertThat(site.assess().unneeded())
        .extracting(node -> node.name().value())
        .containsExactly("app3", "app2");
    assertThat(site.explanation())
        .contains("app1 is idle, but stays, because the load balancer has no other healthy target");
    site.balancer = site.balancer.map(LoadBalancer::withUnknownHealth);
    assertThat(site.assess().unneeded())
        .extracting(node -> node.name().value())
        .containsExactly("app3");
  }

  @Test
  void theServersThatAnInterruptedDestroyHasMarkedStay() throws Exception {
    cluster.join("app7", "small", "a");
    Server marked = cluster.servers.getLast();
    Map<String, String> labels = new HashMap<>(marked.labels());
    labels.put("mainstay-leaving", "destroy");
    cluster.servers.set(cluster.servers.indexOf(marked), marked.withLabels(labels));
    assertThat(cluster.awaitRemoval(Duration.ofHours(1))).isEmpty();
    assertThat(cluster.needs().alerts().toString())
        .contains("scaling-blocked", "`destroy` has marked");
  }
}
