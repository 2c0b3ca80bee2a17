package dev.mainstay.cluster.changes;

import static dev.mainstay.cluster.fixture.Plans.ids;
import static dev.mainstay.cluster.fixture.Plans.step;
import static dev.mainstay.cluster.fixture.Plans.waits;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Kind;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Reports;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.health.MissingNetwork;
import dev.mainstay.cluster.hosts.preflight.CheckDirectRoutes;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.network.dns.ConfigureDns;
import dev.mainstay.cluster.network.pods.NetworkManifests;
import dev.mainstay.cluster.network.policies.AwaitController;
import dev.mainstay.cluster.network.policies.PolicyError;
import dev.mainstay.cluster.network.policies.PolicyHealth;
import dev.mainstay.cluster.network.policies.PolicyManifest;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterApi.Workload;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import dev.mainstay.ssh.Output;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans for NetworkPolicies, other pod networks, clusters without kube-proxy and DNS settings. */
final class PlannerNetworkTest {
  private static final String POLICIES = "network: {policies: true}";
  private static final String CONTROLLER = "mainstay-network-policies";
  private static final String IMAGE = "docker.io/cloudnativelabs/kube-router";

  private final Bundle bundle;

  PlannerNetworkTest(@TempDir Path folder) {
    Artifact image =
        new Artifact(
            IMAGE,
            "v2.11.1",
            "amd64",
            "f".repeat(64),
            1,
            "a test",
            Kind.IMAGE,
            "kube-router.tar",
            0,
            "",
            Set.of(Role.MASTER, Role.WORKER));
    bundle = Fixture.bundle(folder).withAddons(Map.of(image, folder));
  }

  private static ClusterSpec spec(String lines) {
    return ClusterFile.decode(
            "name: demo\n"
                + "kubernetes: 1.36.3\n"
                + "profile: none\n"
                + "masters: {m1: 10.77.0.11}\n"
                + "workers: {w1: 10.77.0.21}\n"
                + lines
                + "\n",
            Path.of("cluster.yaml"),
            Path.of("/"))
        .spec()
        .orElseThrow();
  }

  private Plan<Action> creation(String lines) {
    ClusterSpec spec = spec(lines);
    return plan(
        spec,
        Fixture.facts(
            spec.nodes().stream().map(node -> new FakeHost(node).facts()).toList(),
            Optional.empty()));
  }

  private Plan<Action> plan(ClusterSpec spec, ClusterFacts facts) {
    return Plans.of(spec, facts, bundle);
  }

  /**
   * A cluster whose hosts match {@code spec}, with the policy rules on the nodes {@code marked}.
   */
  private ClusterFacts running(ClusterSpec spec, ClusterApi api, String... marked) {
    List<HostFacts> hosts = new ArrayList<>();
    for (NodeSpec node : spec.nodes()) {
      FakeHost host = new FakeHost(node).at(Stage.PROVISIONED, spec, bundle);
      bundle.addonArtifacts().forEach(image -> host.artifacts.add(image.sha256()));
      if (List.of(marked).contains(node.name().value())) {
        host.runtime = Reports.runtime(Map.of("policy-rules", List.of("1")), Map.of());
      }
      hosts.add(host.facts());
    }
    return Fixture.facts(hosts, Optional.of(api));
  }

  /**
   * The API of a cluster that was applied with {@code lines}, and that has only these workloads.
   */
  private ClusterApi api(String lines, Workload... workloads) {
    ClusterApi api = Fixture.api(spec(lines), bundle);
    return Samples.clusterApi(
        api.nodes(),
        List.of(workloads),
        api.members(),
        api.endpoints(),
        api.description(),
        api.dns());
  }

  private static Workload coreDns(int wanted, int ready) {
    return Samples.workload("Deployment", "coredns", wanted, ready);
  }

  private static Workload daemonSet(String name, String digest) {
    return new Workload("DaemonSet", name, 2, 2, digest);
  }

  private ClusterApi usual(String lines, Workload... more) {
    return api(
        lines,
        Stream.concat(Stream.of(coreDns(2, 2), daemonSet("kube-proxy", "")), Stream.of(more))
            .toArray(Workload[]::new));
  }

  private Plan<Action> change(String lines, ClusterApi api, String... marked) {
    return plan(spec(lines), running(spec(lines), api, marked));
  }

  private PolicyManifest manifest(String lines) {
    return ((AwaitController) step(creation(lines), "cluster/policies/wait").action()).manifest();
  }

  @Test
  void thePolicyControllerStartsDuringTheJoinsAndOnlyWithFlannel() {
    Plan<Action> plan = creation(POLICIES);
    assertThat(waits(plan, "cluster/policies/install", "hosts/images/w1")).isTrue();
    assertThat(waits(plan, "cluster/policies/install", "workers/join/w1")).isFalse();
    assertThat(waits(plan, "cluster/policies/wait", "workers/join/w1")).isTrue();
    for (String other :
        List.of(
            "",
            "network: {policies: true, plugin: cilium}",
            "network: {policies: true, plugin: none}")) {
      assertThat(ids(creation(other))).noneMatch(id -> id.contains("policies"));
    }
  }

  @Test
  void theControllerGetsTheFamiliesAndRangesOfTheCluster() {
    assertThat(
            manifest(
                    "network: {policies: true, pods: [10.244.0.0/16, 'fd00:1::/56']}\n"
                        + "apiServer: {service-node-port-range: 20000-22000}")
                .text())
        .contains(
            "--enable-ipv4=true",
            "--enable-ipv6=true",
            "range=10.96.0.0/12,fd00:10:96::/112\n",
            "range=20000-22000",
            "api.demo.internal",
            IMAGE + ":v2.11.1")
        .doesNotContainPattern("@[A-Z0-9_]+@");
  }

  @Test
  void theControllerIsUpdatedOnlyIfItsManifestDiffers() {
    assertThat(
            ids(
                change(
                    POLICIES,
                    usual(POLICIES, daemonSet(CONTROLLER, manifest(POLICIES).digest())),
                    "m1",
                    "w1")))
        .isEmpty();
    assertThat(ids(change(POLICIES, usual(POLICIES, daemonSet(CONTROLLER, "older")))))
        .containsExactly("cluster/policies/install", "cluster/policies/wait", "cluster/verify");
  }

  @Test
  void nodesAreCleanedAfterTheControllerIsDeletedOrWhenTheyAreBack() {
    Plan<Action> off = change("", usual(POLICIES, daemonSet(CONTROLLER, "any")), "m1");
    assertThat(waits(off, "cluster/policies/clean/m1", "cluster/policies/remove")).isTrue();
    assertThat(waits(off, "cluster/policies/clean/w1", "cluster/policies/remove")).isTrue();
    assertThat(ids(change("", usual(""), "w1")))
        .containsExactly("cluster/policies/clean/w1", "cluster/verify");
  }

  @Test
  void aKubeRouterOfTheUserIsLeftAloneAndOnlyReportedAsAConflict() {
    ClusterApi api = usual("", daemonSet("kube-router", ""));
    assertThat(ids(change("", api))).isEmpty();
    assertThat(PolicyHealth.problems(spec(""), running(spec(""), api))).isEmpty();
    assertThat(PolicyHealth.problems(spec(POLICIES), running(spec(POLICIES), api)))
        .extracting(Problem::code)
        .containsExactly(PolicyError.POLICY_CONTROLLER_CONFLICT, PolicyError.POLICIES_NOT_ENFORCED);
  }

  @Test
  void theBackendAndThePresenceOfKubeProxyAreImmutable() {
    assertThatThrownBy(() -> change("network: {backend: host-gw}\nkubeProxy: none", usual("")))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContainingAll(
            "network.backend: host-gw instead of vxlan", "kubeProxy: none instead of enabled");
  }

  @Test
  void nothingRecreatesOrAwaitsKubeProxyIfTheFileHasNone() {
    String none = "kubeProxy: none";
    assertThat(ids(change(none, api(none, coreDns(2, 2))))).isEmpty();
    assertThat(KubeadmConfig.ofCluster(spec(none), spec(none).masters().getFirst()))
        .contains("proxy:\n  disabled: true");
    ClusterApi withoutServices = api(none, coreDns(2, 0));
    assertThat(ids(change(none, withoutServices))).isEmpty();
    assertThat(
            MissingNetwork.problem(spec(none), running(spec(none), withoutServices))
                .map(Problem::code))
        .contains(ObservationError.SERVICE_PROXY_MISSING);
  }

  @Test
  void dnsIsSpreadOnlyAtTheEndIfTheNetworkComesWithTheAddons() {
    for (String lines :
        List.of(
            "network: {plugin: cilium}",
            "network: {plugin: none}\naddons: {own: {manifests: own.yaml}}")) {
      Plan<Action> plan = creation(lines + "\ndns: {replicas: 3}");
      assertThat(ids(plan))
          .doesNotContain("cluster/addons/dns-spread")
          .endsWith("cluster/dns/spread", "cluster/verify", "cluster/test-pods");
      assertThat(((ConfigureDns) step(plan, "cluster/addons/dns-settings").action()).awaitsPods())
          .isFalse();
    }
    assertThat(ids(creation("network: {plugin: none}"))).noneMatch(id -> id.contains("spread"));
  }

  @Test
  void dnsSettingsAreAppliedBeforeThePodsAreSpreadAndRevertedOnce() {
    String dns =
        "dns: {replicas: 3, forward: {corp.example: [10.0.0.53]}, resources: {limits: {memory:"
            + " 1Gi}}}";
    Plan<Action> plan = creation(dns);
    assertThat(step(plan, "cluster/addons/dns-settings").what())
        .isEqualTo(
            "configure CoreDNS: forward corp.example to 10.0.0.53; run 3 pods; set"
                + " requests.cpu=100m, requests.memory=70Mi, limits.memory=1Gi");
    assertThat(waits(plan, "cluster/addons/dns-spread", "cluster/addons/dns-settings")).isTrue();

    Plan<Action> removal =
        change("", api("dns: {replicas: 3}", coreDns(3, 3), daemonSet("kube-proxy", "")));
    assertThat(step(removal, "cluster/addons/dns-settings").what()).endsWith(": run 2 pods");
    assertThat(waits(removal, "cluster/addons/description", "cluster/addons/dns-settings"))
        .isTrue();
    // scaled by hand or by an autoscaler
    assertThat(ids(change("", api("", coreDns(5, 5), daemonSet("kube-proxy", ""))))).isEmpty();
  }

  @Test
  void hostGwGivesPodsTheFullMtu() {
    assertThat(
            NetworkManifests.of(spec("network: {backend: host-gw, mtu: 1400}"), bundle).getFirst())
        .contains(
            "\"Backend\": {\"Type\": \"host-gw\"}", "\"isDefaultGateway\": true, \"mtu\": 1400}");
  }

  @Test
  void hostGwRefusesANewHostBehindARouter() throws InterruptedException {
    ClusterSpec spec = spec("network: {backend: host-gw}");
    FakeHosts hosts = new FakeHosts();
    hosts.answer("hosts/preflight/routed", new Output(0, "10.77.0.11\n", ""));
    ClusterFacts facts =
        Fixture.facts(
            List.of(
                FakeHost.of(spec, "m1").at(Stage.PROVISIONED, spec, bundle).facts(),
                FakeHost.of(spec, "w1").facts()),
            Optional.empty());
    assertThat(new CheckDirectRoutes(hosts).check(spec, facts))
        .singleElement()
        .satisfies(problem -> {
          assertThat(problem.isError()).isTrue();
          assertThat(problem.what()).startsWith("reaches m1 through a router");
        });
    assertThat(hosts.scripts()).containsExactly("w1 hosts/preflight/routed");
  }
}
