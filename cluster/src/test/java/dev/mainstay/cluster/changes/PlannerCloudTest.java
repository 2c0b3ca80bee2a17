package dev.mainstay.cluster.changes;

import static dev.mainstay.cluster.fixture.Plans.ids;
import static dev.mainstay.cluster.fixture.Plans.step;
import static dev.mainstay.cluster.fixture.Plans.waits;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostPaths;
import dev.mainstay.cluster.facts.KubeletSettings;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.health.cloud.CloudNodes;
import dev.mainstay.cluster.network.dns.ConfigureDns;
import dev.mainstay.cluster.nodes.labels.ChangeLabels;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterApi.KubeNode;
import dev.mainstay.cluster.observe.ClusterApi.Workload;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.NodeSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans for clusters with {@code cloudProvider: external}. */
final class PlannerCloudTest {
  private static final String WITHOUT_CONTROLLER = "cloudProvider: external\n";
  private static final String CLOUD =
      WITHOUT_CONTROLLER + "addons: {cloud: {manifests: cloud.yaml}}\n";
  private static final String AWAIT = "cluster/cloud/initialize";
  private static final String UNINITIALIZED = CloudNodes.TAINT + "=true:NoSchedule";

  private final Bundle bundle;

  PlannerCloudTest(@TempDir Path directory) {
    bundle = Fixture.bundle(directory);
  }

  private static ClusterSpec spec(String lines) {
    return ClusterFile.decode(
            "name: demo\n"
                + "kubernetes: 1.36.3\n"
                + "profile: none\n"
                + "masters: {m1: 10.77.0.11}\n"
                + "workers: {w1: {address: 10.77.0.21, providerID: 'example://42'}}\n"
                + lines,
            Path.of("cluster.yaml"),
            Path.of("/"))
        .spec()
        .orElseThrow();
  }

  private Plan<Action> creation(String lines) {
    return plan(
        lines,
        Fixture.facts(
            spec(lines).nodes().stream().map(node -> new FakeHost(node).facts()).toList(),
            Optional.empty()));
  }

  private Plan<Action> plan(String lines, ClusterFacts facts) {
    return Plans.of(spec(lines), facts, bundle);
  }

  private static KubeNode node(String name, String address, String providerId, String... taints) {
    return new KubeNode(
        name + ".demo.internal",
        true,
        "v1.36.3",
        address,
        "id-of-" + name,
        address,
        false,
        new NodeMarks(Map.of(), Map.of(), Optional.of(List.of(taints))),
        List.of(),
        false,
        providerId,
        "");
  }

  /**
   * A cluster that was applied with {@code lines}. CoreDNS is ready if the master is initialized.
   */
  private ClusterFacts running(String lines, KubeNode master, KubeNode worker) {
    ClusterSpec spec = spec(lines);
    List<HostFacts> hosts = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      FakeHost host = new FakeHost(node).at(Stage.PROVISIONED, spec, bundle);
      host.files.put(HostPaths.KUBELET_SETTINGS, KubeletSettings.file(spec, node.name()).sha256());
      host.local.add("192.168.0.5");
      hosts.add(host.facts());
    }
    ClusterApi api = Fixture.api(spec, bundle);
    List<Workload> workloads =
        List.of(
            Samples.workload(
                "Deployment", "coredns", 2, CloudNodes.isUninitialized(master) ? 0 : 2),
            Samples.workload("DaemonSet", "kube-proxy", 2, 2));
    return Fixture.facts(
        hosts,
        Optional.of(
            Samples.clusterApi(
                List.of(master, worker),
                workloads,
                api.members(),
                api.endpoints(),
                api.description(),
                api.dns())));
  }

  private ClusterFacts running(String lines, KubeNode worker) {
    return running(lines, node("m1", "10.77.0.11", ""), worker);
  }

  @Test
  void nothingWaitsForCoreDnsBeforeTheControllerHasInitializedTheNodes() {
    Plan<Action> plan = creation(CLOUD + "dns: {replicas: 3}");

    assertThat(ids(plan))
        .doesNotContain("cluster/addons/dns-spread")
        .endsWith(AWAIT, "cluster/dns/spread", "cluster/verify", "cluster/test-pods");
    assertThat(waits(plan, AWAIT, "workers/join/w1")).isTrue();
    assertThat(((ConfigureDns) step(plan, "cluster/addons/dns-settings").action()).awaitsPods())
        .isFalse();
    assertThat(step(plan, "hosts/configure/w1").action().writtenFiles())
        .extracting(HostFile::content)
        .anyMatch(text -> text.contains("$KUBELET_NODE_IP --cloud-provider=external"))
        .anyMatch(text -> text.contains("providerID: example://42"));
  }

  @Test
  void aClusterWithoutAControllerIsLeftToTheUser() {
    ClusterFacts facts =
        running(
            WITHOUT_CONTROLLER,
            node("m1", "10.77.0.11", "", UNINITIALIZED),
            node("w1", "10.77.0.21", "example://42", UNINITIALIZED));

    assertThat(ids(creation(WITHOUT_CONTROLLER)))
        .noneMatch(id -> id.contains("spread") || id.contains("cloud"));
    assertThat(ids(plan(WITHOUT_CONTROLLER, facts))).isEmpty();
    assertThat(CloudNodes.problem(spec(WITHOUT_CONTROLLER), facts)).isPresent();
  }

  @Test
  void aNodeThatTheControllerHasNotInitializedIsAwaited() {
    assertThat(
            ids(
                plan(
                    CLOUD,
                    running(CLOUD, node("w1", "10.77.0.21", "example://42", UNINITIALIZED)))))
        .containsExactly(AWAIT, "cluster/verify");
    assertThat(ids(plan(CLOUD, running(CLOUD, node("w1", "10.77.0.21", "example://42")))))
        .isEmpty();
  }

  @Test
  void anotherAddressOfTheHostIsNoMoveButAFormerOneIs() {
    assertThat(ids(plan(CLOUD, running(CLOUD, node("w1", "192.168.0.5", "example://42")))))
        .isEmpty();
    assertThat(ids(plan(CLOUD, running(CLOUD, node("w1", "10.77.0.99", "example://42")))))
        .contains("workers/move/w1");
  }

  @Test
  void existingNodesAreHandedToTheControllerAndStaySchedulable() {
    Plan<Action> plan = plan(CLOUD, running("", node("w1", "10.77.0.21", "")));

    assertThat(((ChangeLabels) step(plan, "cluster/addons/labels").action()).arguments())
        .containsSequence(
            "provider-id",
            "w1.demo.internal",
            "example://42",
            "--",
            "taint",
            "w1.demo.internal",
            CloudNodes.TAINT + "=true:PreferNoSchedule");
    assertThat(waits(plan, "cluster/addons/labels", "hosts/configure/w1")).isTrue();
    assertThat(waits(plan, AWAIT, "cluster/addons/labels")).isTrue();
  }

  @Test
  void theTaintLeavesWithTheProvider() {
    assertThat(
            step(
                    plan(
                        "",
                        running(CLOUD, node("w1", "10.77.0.21", "example://42", UNINITIALIZED))),
                    "cluster/addons/labels")
                .what())
        .endsWith("taint w1.demo.internal " + CloudNodes.TAINT + "-");
  }

  @Test
  void anotherProviderIdIsRefused() {
    assertThatThrownBy(() -> plan(CLOUD, running(CLOUD, node("w1", "10.77.0.21", "example://41"))))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining("w1 has the provider ID example://41");
  }
}
