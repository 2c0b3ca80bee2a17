package dev.mainstay.features.autopilot.scaling;

import static dev.mainstay.features.autopilot.scaling.FakeCluster.cpu;
import static dev.mainstay.features.autopilot.scaling.FakeCluster.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.controller.api.GoJson;
import dev.mainstay.controller.api.Pod;
import dev.mainstay.model.autopilot.Change;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

final class GrowTest {
  private static final String APP = "app: {count: {max: 5}}";

  private static List<String> orders(FakeCluster cluster) throws InterruptedException {
    return cluster.assess().growth().stream()
        .map(change -> change.node() + ": " + change.to())
        .toList();
  }

  @Test
  void ordersAllNodesTogetherAndSpreadsThem() throws Exception {
    FakeCluster cluster = new FakeCluster("", APP).knowing("small");
    cluster.add("web", 5, "", cpu("900m"));
    assertThat(orders(cluster))
        .containsExactly(
            "app2: small in a, small in b, large in a, large in b",
            "app3: small in b, small in a, large in b, large in a",
            "app4: small in a, small in b, large in a, large in b");
  }

  @Test
  void aNewNodeAlreadyHasThePodsOfItsDaemonSets() throws Exception {
    FakeCluster cluster = new FakeCluster("", APP).knowing("small");
    cluster.daemons.add(cluster.pod("agent", "agent", "", cpu("300m")));
    cluster.daemons.add(
        cluster.pod("elsewhere", "elsewhere", "", cpu("1") + ", nodeSelector: {gpu: a}"));
    cluster.add("web", 2, "", cpu("900m"));
    assertThat(orders(cluster)).hasSize(2);
  }

  @Test
  void aGroupThatHasShownNothingGetsOneNodeFirst() throws Exception {
    FakeCluster cluster = new FakeCluster("", APP);
    cluster.add("web", 5, "", cpu("1500m"));
    assertThat(orders(cluster)).hasSize(1);
    cluster.join("app1", "small", "a");
    cluster.pods.set(0, cluster.pod("web", "first", "app1", cpu("1500m")));
    assertThat(orders(cluster)).hasSize(4);
  }

  @Test
  void aPodThatNoKnownTypeFitsGetsNoTrialOfAnotherOne() throws Exception {
    FakeCluster cluster = new FakeCluster("", APP).knowing("small");
    cluster.add("huge", 1, "", cpu("3"));
    assertThat(orders(cluster)).isEmpty();
    assertThat(cluster.explanation())
        .contains("On a node of the group app, its pod requests more cpu");
  }

  @Test
  void anOrderKeepsOnlyTheOffersThatSuitAllItsPods() throws Exception {
    FakeCluster cluster = new FakeCluster("", APP).knowing("small", "large");
    cluster.add("big", 1, "", cpu("3"));
    cluster.add("zonal", 1, "", cpu("1") + ", nodeSelector: {topology.kubernetes.io/zone: a}");
    assertThat(orders(cluster)).containsExactly("app3: large in a");
  }

  @Test
  void takesTheCheapestGroupWhoseLabelsAndTaintsFit() throws Exception {
    FakeCluster cluster =
        new FakeCluster(
                "", "gpu: {count: {max: 1}, labels: {gpu: a}, taints: ['gpu:NoSchedule']}, " + APP)
            .knowing("small");
    cluster.add("web", 1, "", cpu("1500m"));
    cluster.add(
        "train", 1, "", "nodeSelector: {gpu: a}, tolerations: [{key: gpu, operator: Exists}]");
    assertThat(cluster.assess().growth())
        .map(Change::describe)
        .containsExactly("add the node app2 for shop/web", "add the node gpu2 for shop/train");
  }

  @Test
  void takesTheNextOfferIfOneIsSoldOutAndAlertsIfAllAre() throws Exception {
    FakeCluster cluster = new FakeCluster("", APP).knowing("small");
    cluster.add("web", 1, "", cpu("1"));
    cluster.soldOut.add("small");
    assertThat(orders(cluster)).containsExactly("app2: large in a, large in b");
    cluster.soldOut.add("large");
    assertThat(cluster.needs().alerts().toString())
        .contains("The group app is sold out", "scaling-blocked");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | 5 | is at its maximum of 5",
        ", maxMonthly: 14 | 2 | would exceed `provider.maxMonthly`"
      })
  void staysWithinTheLimitsAndAlerts(String provider, int count, String why) throws Exception {
    FakeCluster cluster = new FakeCluster(provider, APP).knowing("small");
    cluster.add("web", 9, "", cpu("2"));
    assertThat(orders(cluster)).hasSize(count);
    assertThat(cluster.needs().alerts()).singleElement().asString().contains(why);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          priority: -11                                           | priority below -10
          schedulerName: volcano                                  | another scheduler
          resourceClaims: [{name: gpu}]                           | claims a device
          volumes: [{persistentVolumeClaim: {claimName: absent}}] | waits for a volume for the claim shop/absent
          nodeSelector: {disk: ssd}                               | node selector
          """)
  void saysWhyAPodGetsNoNodeWithoutAnAlert(String spec, String why) throws Exception {
    FakeCluster cluster = new FakeCluster("", APP).knowing("small");
    cluster.add("web", 1, "", spec);
    assertThat(cluster.needs()).isEqualTo(Scaler.Needs.NONE);
    assertThat(cluster.explanation()).contains(why);
  }

  @Test
  void aNewVolumeDecidesTheLocation() throws Exception {
    FakeCluster cluster = new FakeCluster("", APP).knowing("small", "large");
    cluster.claims.add(
        yaml("{metadata: {namespace: shop, name: data}, spec: {storageClassName: zonal}}"));
    cluster.classes.add(
        yaml(
            "{metadata: {name: zonal}, volumeBindingMode: WaitForFirstConsumer, allowedTopologies:"
                + " [{matchLabelExpressions: [{key: topology.kubernetes.io/zone, values:"
                + " [b]}]}]}"));
    cluster.add("db", 1, "", "volumes: [{persistentVolumeClaim: {claimName: data}}]");
    assertThat(orders(cluster)).containsExactly("app3: small in b, large in b");
  }

  @Test
  void aNodeThatIsStillStartingIsNotOrderedAgain() throws Exception {
    FakeCluster cluster = new FakeCluster("", APP).knowing("small");
    cluster.join("app2", "small", "a");
    cluster.edit(
        "app2",
        node ->
            node.withArray("/spec/taints")
                .addObject()
                .put("key", "node.cilium.io/agent-not-ready")
                .put("effect", "NoSchedule"));
    cluster.add("web", 1, "", cpu("1"));
    assertThat(orders(cluster)).isEmpty();
    assertThat(cluster.explanation())
        .contains("waits for the new node app2", "pods are about to start on it");
  }

  @Test
  void afterOneUselessNodeTheWorkloadIsIgnoredUntilItChanges() throws Exception {
    FakeCluster cluster = new FakeCluster("", APP).knowing("small");
    cluster.add("odd", 3, "", cpu("2"));
    cluster.join("app2", "small", "a");
    assertThat(cluster.awaitRemoval(Duration.ofHours(1))).map(Change::node).containsExactly("app2");
    assertThat(orders(cluster)).isEmpty();
    cluster.remove("app2");
    cluster.pass(Duration.ofHours(1));
    assertThat(cluster.needs().growth()).isEmpty();
    assertThat(cluster.needs().alerts().toString()).contains("The scheduler has refused its pod");
    cluster.pods.clear();
    cluster.add("odd", 1, "", cpu("1"));
    assertThat(cluster.needs().growth()).hasSize(1);
  }

  @Test
  void aNodeThatIsWorseThanExpectedIsNotOrderedAgain() throws Exception {
    FakeCluster cluster = new FakeCluster("", APP).knowing("small");
    cluster.add("web", 3, "", cpu("1500m"));
    cluster.join("app2", "small", "a");
    ObjectNode agent = cluster.podObject("agent", "agent", "app2", cpu("1"));
    agent.at("/metadata/ownerReferences/0").asObject().put("kind", "DaemonSet");
    cluster.pods.add(GoJson.read(agent, Pod.class));
    assertThat(orders(cluster)).isEmpty();
    assertThat(cluster.awaitRemoval(Duration.ofHours(1))).hasSize(1);
    cluster.remove("app2");
    assertThat(orders(cluster)).isEmpty();
    assertThat(cluster.needs().alerts().toString()).contains("The scheduler has refused its pod");
  }

  @Test
  void afterAFailureEachServerIsTriedAlone() throws Exception {
    FakeCluster cluster = new FakeCluster("", APP);
    cluster.order("app1", "small", "a", "mainstay-joining");
    cluster.order("app2", "small", "a", "mainstay-joining");
    cluster.record(cluster.assess().growth(), Optional.of("app1 is unreachable"));
    cluster.pass(Duration.ofMinutes(4));
    assertThat(cluster.assess().growth()).map(Change::node).containsExactly("app1");
    cluster.record(cluster.assess().growth(), Optional.of("app1 is unreachable"));
    assertThat(cluster.assess().growth()).map(Change::node).containsExactly("app2");
  }

  @Test
  void anInterruptedOrderIsFinishedAndAFailedJoinStopsFurtherOrders() throws Exception {
    FakeCluster cluster = new FakeCluster("", APP).knowing("small");
    cluster.add("web", 3, "", cpu("2"));
    cluster.order("app2", "small", "a", "mainstay-joining");
    cluster.order("app3", "small", "a");
    List<Change> resumed = cluster.needs().growth();
    assertThat(resumed).map(Change::describe).containsExactly("put app2 into service");
    assertThat(cluster.needs().alerts()).isEmpty();
    assertThat(cluster.explanation()).contains("waits for the nodes that autopilot is adding");

    cluster.record(resumed, Optional.of("kubeadm has failed"));
    assertThat(cluster.needs().growth()).isEmpty();
    assertThat(cluster.needs().alerts().toString())
        .contains("kubeadm has failed", "waits until app2 is in service");
    cluster.pass(Duration.ofMinutes(4));
    assertThat(cluster.needs().growth()).isEqualTo(resumed);
  }

  @Test
  void aDoubtAboutTheServersIsAnAlert() throws Exception {
    FakeCluster cluster = new FakeCluster("", APP).knowing("small");
    cluster.add("web", 1, "", cpu("2"));
    cluster.doubt = "the provider is down";
    assertThat(cluster.needs().growth()).isEmpty();
    assertThat(cluster.needs().alerts().toString()).contains("the provider is down");
  }

  @Test
  void theMemorySurvivesItsConfigMap() throws Exception {
    Memory memory = new FakeCluster("", APP).knowing("small").memory;
    assertThat(memory.shapes()).hasSize(1);
    assertThat(Memory.of(List.of(yaml(memory.store().body())))).isEqualTo(memory);
    assertThat(Memory.of(List.of(yaml("data: {memory.json: '{'}")))).isEqualTo(Memory.NONE);
  }

  @Test
  void leavesThePriceOfTheDearestServerForARepair() throws Exception {
    FakeCluster cluster =
        new FakeCluster(", maxMonthly: 50", APP, "autopilot: {scale: {}, replace: {}}")
            .knowing("small");
    cluster.order("other", "large", "a");
    cluster.add("web", 9, "", cpu("2"));
    assertThat(orders(cluster)).hasSize(2);
    assertThat(cluster.explanation()).contains("kept for a repair");
  }

  @ParameterizedTest
  @CsvSource({"9, 0", "10, 1", "19, 2"})
  void aGroupThatGrowsFromZeroLeavesThePriceOfItsOwnServer(int limit, int count) throws Exception {
    FakeCluster cluster =
        new FakeCluster(", maxMonthly: " + limit, APP, "autopilot: {scale: {}, replace: {}}")
            .knowing("small");
    cluster.add("web", 9, "", cpu("2"));
    assertThat(orders(cluster)).hasSize(count);
  }
}
