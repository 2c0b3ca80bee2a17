package dev.mainstay.cluster.changes;

import static dev.mainstay.cluster.fixture.Plans.ids;
import static dev.mainstay.cluster.fixture.Plans.step;
import static dev.mainstay.cluster.fixture.Plans.waits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.Features;
import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.LiveSnapshot;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Reports;
import dev.mainstay.cluster.nodes.repair.LostFiles;
import dev.mainstay.cluster.nodes.repair.NodeRepairError;
import dev.mainstay.cluster.objects.ObjectHealth;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.NodeMarks;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plans for clusters whose objects, Nodes or files somebody has deleted or edited. */
final class PlannerDamageTest extends PlannerCase {
  private static final String SCHEDULER = "/etc/kubernetes/manifests/kube-scheduler.yaml";
  private static final String ETCD = "/etc/kubernetes/manifests/etcd.yaml";

  private final LiveSnapshot live = new LiveSnapshot(SPEC);
  private final Map<String, FakeHost> hosts = new HashMap<>();
  private ClusterApi api;

  PlannerDamageTest(@TempDir Path folder) {
    super(folder);
    api = Fixture.api(SPEC, bundle);
    SPEC.nodes()
        .forEach(
            node -> hosts.put(node.name().value(), host(node.name().value(), Stage.PROVISIONED)));
  }

  private ClusterFacts facts() {
    return Fixture.facts(
        hosts.values().stream().map(FakeHost::facts).toList(), Optional.of(live.in(api)));
  }

  private Plan<Action> plan() {
    return Plans.of(SPEC, facts(), bundle);
  }

  private FakeHost named(String host) {
    return Objects.requireNonNull(hosts.get(host));
  }

  private void report(String host, String lines) {
    named(host).runtime = Reports.runtime(lines);
  }

  @Test
  void anIntactClusterGetsNoRepair() {
    assertThat(ids(plan())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "configmaps/kubeadm-config, kubeadm",
    "configmaps/cluster-info, kubeadm",
    "clusterrolebindings/kubeadm%3Akubelet-bootstrap, kubeadm",
    "deployments/coredns, coredns",
    "services/kube-dns, coredns",
    "daemonsets/kube-proxy, kube-proxy",
    "clusterroles/flannel, flannel"
  })
  void aDeletedObjectIsRestored(String path, String group) {
    live.fail(path, 404);
    assertThat(ids(plan())).startsWith("cluster/objects/" + group);
    assertThat(plan().steps().getFirst().what()).contains("is missing").doesNotContain("restart");
  }

  @Test
  void anUnreadableObjectIsAWarningAndGetsNoRepair() {
    live.fail("configmaps/kubeadm-config", 500);
    assertThat(ids(plan())).isEmpty();
    assertThat(Planner.warnings(Plans.input(SPEC, facts(), bundle)))
        .extracting(Problem::what)
        .contains("could not check the ConfigMap kube-system/kubeadm-config");
  }

  @Test
  void aJoinWaitsForTheObjectsThatItNeeds() {
    live.fail("configmaps/kubelet-config", 404);
    hosts.put("w2", host("w2", Stage.EMPTY));
    api =
        Fixture.withNodes(
            api, api.nodes().stream().filter(node -> !node.name().startsWith("w2")).toList());
    assertThat(waits(plan(), "workers/join/w2", "cluster/objects/kubeadm")).isTrue();
  }

  @Test
  void podsRestartWithANewServiceAccount() {
    live.fail("serviceaccounts/kube-proxy", 404);
    assertThat(step(plan(), "cluster/objects/kube-proxy").what()).contains("restart its pods");
  }

  @Test
  void objectsThatTheUserHasReplacedWithOthersStayDeleted() {
    live.fail("configmaps/coredns", 404)
        .fail("serviceaccounts/coredns", 404)
        .fail("system%3Acoredns", 404)
        .edit(
            "deployments/coredns",
            dns ->
                dns.withObject("/spec/template/spec")
                    .put("serviceAccountName", "own")
                    .remove("volumes"));
    assertThat(ids(plan())).isEmpty();
  }

  @Test
  void aCoreDnsFromAChartIsLeftAlone() {
    live.fail("services/kube-dns", 404)
        .edit(
            "deployments/coredns",
            dns -> dns.withObject("/metadata/labels").put("app.kubernetes.io/managed-by", "Helm"));
    assertThat(ids(plan())).isEmpty();
  }

  @Test
  void theDnsAddressIsRepairedOnlyIfAllKubeletsUseTheUsualOne() {
    live.edit(
        "services/kube-dns", service -> service.withObject("/spec").put("clusterIP", "10.96.7.7"));
    hosts.keySet().forEach(host -> report(host, Reports.clusterDns("10.96.0.10")));
    assertThat(step(plan(), "cluster/objects/coredns").what())
        .contains("10.96.7.7 instead of 10.96.0.10");
    report("w1", Reports.clusterDns("10.96.7.7"));
    assertThat(ids(plan())).isEmpty();
  }

  private void registerM3(Map<String, String> labels, String podRange) {
    api =
        Fixture.withNodes(
            api,
            api.nodes().stream()
                .map(node ->
                    !node.name().startsWith("m3")
                        ? node
                        : new ClusterApi.KubeNode(
                            node.name(),
                            true,
                            node.kubelet(),
                            node.internalIp(),
                            node.machineId(),
                            node.flannelIp(),
                            false,
                            new NodeMarks(labels, Map.of(), Optional.empty()),
                            List.of(podRange),
                            false,
                            "",
                            ""))
                .toList());
    report("m3", "pod-gateway 10.244.2.1/24\n");
  }

  @Test
  void aTaintThatSomebodyRemovedStaysRemoved() {
    registerM3(
        Map.of("kubernetes.io/os", "linux", "node-role.kubernetes.io/control-plane", ""),
        "10.244.2.0/24");
    assertThat(ids(plan())).isEmpty();
    registerM3(
        Map.of(
            "kubernetes.io/os",
            "linux",
            "node.kubernetes.io/exclude-from-external-load-balancers",
            ""),
        "10.244.2.0/24");
    assertThat(ids(plan())).isEmpty();
  }

  @Test
  void aNodeThatRegisteredAgainKeepsItsPodsUnlessItHasAnotherRange() {
    registerM3(Map.of("kubernetes.io/os", "linux"), "10.244.2.0/24");
    assertThat(step(plan(), "nodes/register/m3").disrupts()).isEqualTo(Disruption.NONE);
    registerM3(Map.of("kubernetes.io/os", "linux"), "10.244.5.0/24");
    assertThat(step(plan(), "nodes/register/m3").what())
        .contains("recreate its pods", "10.244.5.0/24", "10.244.2.1");
  }

  private List<String> restoredFiles() {
    return LostFiles.plan(SPEC, facts()).steps().stream().map(Step::what).toList();
  }

  @Test
  void aManifestIsRestoredUnlessAnOperationHasMovedIt() {
    named("m3").traces.add(HostFacts.Traces.ETCD_DATA);
    report("m3", "lost-file %1$s\ncopy-of %1$s\n".formatted(SCHEDULER));
    report("w1", "lost-file %1$s\ncopy-of %1$s\n".formatted(SCHEDULER));
    assertThat(restoredFiles())
        .containsExactly("restore " + SCHEDULER + ", and restart the kubelet");
    named("m3").traces.add(HostFacts.Traces.RETIRED);
    assertThat(restoredFiles()).isEmpty();
  }

  @Test
  void aMasterThatARecoveryHasLeftBehindIsNotStarted() {
    report("m3", "lost-file %1$s\ncopy-of %1$s\n".formatted(ETCD));
    named("m3").traces.add(HostFacts.Traces.ETCD_DATA);
    api = Fixture.withMembers(api, api.members().subList(0, 1));
    assertThat(restoredFiles()).isEmpty();
    ClusterFacts withoutApi =
        Fixture.facts(List.of(named("m2").facts(), named("m3").facts()), Optional.empty());
    assertThat(LostFiles.plan(SPEC, withoutApi).steps()).isEmpty();
  }

  @Test
  void etcdIsNotStartedWithoutItsData() {
    report("m3", "lost-file %1$s\ncopy-of %1$s\n".formatted(ETCD));
    named("m3").traces.remove(HostFacts.Traces.ETCD_DATA);
    assertThat(restoredFiles()).isEmpty();
    assertThat(Planner.warnings(Plans.input(SPEC, facts(), bundle)))
        .extracting(Problem::code)
        .contains(NodeRepairError.NODE_FILE_LOST);
    named("m3").traces.add(HostFacts.Traces.ETCD_DATA);
    assertThat(restoredFiles()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        HostFacts.Traces.ETCD_DATA,
        "/etc/kubernetes/kubelet.conf",
        "/etc/kubernetes/pki/ca.key"
      })
  void aMasterThatHasAnythingLeftWasNotReset(String trace) {
    FakeHost m3 = named("m3");
    report("m3", "lost-file /var/lib/kubelet/config.yaml\n");
    m3.manifests.clear();
    m3.traces.clear();
    assertThat(m3.facts().wasReset()).isTrue();
    m3.traces.add(trace);
    assertThat(m3.facts().wasReset()).isFalse();
  }

  @Test
  void anEditedPodRangeIsRestoredAndFlannelRestarts() {
    live.edit(
        "configmaps/kube-flannel-cfg",
        map -> map.withObject("/data").put("net-conf.json", "{\"Network\": \"10.1.0.0/16\"}"));
    assertThat(step(plan(), "cluster/objects/flannel").what())
        .contains(
            "restart its pods", "sets Network to \"10.1.0.0/16\" instead of \"10.244.0.0/16\"");
  }

  @Test
  void theSelectorOfTheDnsServiceStaysWhileCoreDnsIsTurnedOff() {
    live.edit("services/kube-dns", dns -> dns.withObject("/spec/selector").put("k8s-app", "own"))
        .withoutEndpoints(SPEC);
    assertThat(step(plan(), "cluster/objects/coredns").what()).contains("selector");
    live.edit("deployments/coredns", dns -> dns.withObject("/spec").put("replicas", 0));
    assertThat(ids(plan())).doesNotContain("cluster/objects/coredns");
  }

  @Test
  void anAdoptedClusterKeepsItsEditsWithoutTheKeyAdopt() {
    live.fail("node-autoapprove-certificate-rotation", 404)
        .edit("clusterroles/flannel", role -> role.remove("rules"));
    assertThat(ids(plan())).contains("cluster/objects/kubeadm", "cluster/objects/flannel");
    String id = ClusterIds.ofAdopted("sha256:0");
    for (FakeHost host : hosts.values()) {
      host.identity =
          host.identity.map(
              old -> new NodeIdentity(id, old.cluster(), old.node(), old.role(), old.machineId()));
    }
    assertThat(Features.objects(SPEC))
        .allSatisfy(group -> assertThat(ObjectHealth.problems(group, SPEC, facts())).isEmpty());
  }
}
