package dev.mainstay.cluster.network.firewall;

import static dev.mainstay.cluster.fixture.Plans.waits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.health.ClusterHealth;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.steps.NodeScript;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.Cidr;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.FirewallSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import dev.mainstay.model.file.FirewallKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FirewallFeatureTest {
  private static final ClusterSpec OFF = Fixture.spec(3, 2);
  private static final ClusterSpec ON = enabled(OFF);

  @TempDir Path folder = Path.of("");
  private final Map<String, FakeHost> hosts = new TreeMap<>();

  static ClusterSpec enabled(ClusterSpec spec, String... allow) {
    return spec.with(
        FirewallKeys.FIREWALL,
        new FirewallSpec(
            Optional.of(true),
            Stream.of(allow).map(text -> Cidr.parse(text).orElseThrow()).toList(),
            false));
  }

  @BeforeEach
  void provision() {
    ON.nodes()
        .forEach(node ->
            hosts.put(
                node.name().value(),
                new FakeHost(node).at(Stage.PROVISIONED, ON, Fixture.bundle(folder))));
  }

  private FakeHost host(String name) {
    return Objects.requireNonNull(hosts.get(name));
  }

  private ClusterFacts facts() {
    return Fixture.facts(
        hosts.values().stream().map(FakeHost::facts).toList(),
        Optional.of(Fixture.api(ON, Fixture.bundle(folder))));
  }

  private Plan<Action> plan(ClusterSpec spec, ClusterFacts facts) {
    return Plans.of(spec, facts, Fixture.bundle(folder));
  }

  private static List<String> admitted(Plan<Action> plan, String node) {
    return ((NodeScript) Plans.step(plan, "hosts/firewall/" + node).action()).arguments();
  }

  private static ClusterSpec withFirstMasterAt(String address) {
    List<NodeSpec> nodes = new ArrayList<>(OFF.nodes());
    nodes.set(0, Fixture.node("m1", Role.MASTER, address));
    return enabled(Fixture.spec(nodes, OFF.settings()));
  }

  @Test
  void onlyNewClustersHaveItByDefault() {
    ClusterFacts empty = Fixture.facts(List.of(), Optional.empty());
    String released = "11111111-0000-8000-8001-555555555555";
    assertThat(
            Stream.of(ClusterIds.generate(), released, Fixture.ID, ClusterIds.ofAdopted("ca"))
                .map(id -> EffectiveSpec.of(OFF, empty, id).get(FirewallKeys.FIREWALL).isEnabled()))
        .containsExactly(true, false, false, false);
    assertThat(List.of(released, ClusterIds.generate())).allMatch(ClusterIds::hasFailoverDefaults);
  }

  @Test
  void closesAllPortsOfCiliumAndWarnsWhereTheyWereOpen() throws Exception {
    Path file =
        Files.writeString(
            folder.resolve("cluster.yaml"),
            """
            name: demo
            kubernetes: %s
            masters: {m1: %s}
            network: {plugin: cilium, firewall: true}
            """
                .formatted(KubernetesVersion.DEFAULT, host("m1").settled));
    ClusterSpec spec = ClusterFile.read(file, folder).spec().orElseThrow();
    String rules = FirewallRules.of(spec, Fixture.node(spec, "m1"));
    List<String> added =
        List.of(
            "    udp dport 6081 goto from-nodes\n",
            "    tcp dport 9962 goto from-cluster\n",
            "    tcp dport 9963 goto from-cluster\n",
            "    tcp dport 9964 goto from-cluster\n",
            "    udp dport 6081 ip saddr 10.244.0.0/16 ip daddr @nodes-ip drop\n");
    assertThat(rules).contains(added);
    assertThat(FirewallRules.of(ON, Fixture.node(ON, "m1"))).doesNotContain("6081", "9962");

    host("m1").files.put(FirewallFeature.RULES, HostFile.sha256(rules));
    assertThat(warnings(spec)).isEmpty();
    String released = added.stream().reduce(rules, (text, rule) -> text.replace(rule, ""));
    host("m1").files.put(FirewallFeature.RULES, HostFile.sha256(released));
    assertThat(warnings(spec))
        .extracting(Problem::code)
        .containsExactly(FirewallError.FIREWALL_CLOSES_PORTS);
  }

  private List<Problem> warnings(ClusterSpec spec) {
    return new FirewallFeature().warnings(Plans.input(spec, facts(), Fixture.bundle(folder)));
  }

  @Test
  void workersAdmitAMovedMasterWithoutWaitingForIt() {
    host("m1").local.clear();
    Plan<Action> plan = plan(withFirstMasterAt("10.77.0.99"), facts());
    assertThat(admitted(plan, "w1")).containsExactly("10.77.0.99");
    assertThat(Plans.step(plan, "hosts/firewall/w1").after()).isEmpty();
    assertThat(waits(plan, "nodes/firewall/w1", "hosts/configure/w1")).isTrue();
  }

  @Test
  void anOldAddressStaysWhileItsHostStillUsesIt() {
    assertThat(admitted(plan(withFirstMasterAt("10.77.0.99"), facts()), "w1"))
        .containsExactlyInAnyOrder("10.77.0.99", host("m1").settled);
  }

  @Test
  void anUnverifiedAddressIsNotAdmitted() {
    NodeSpec master = host("m1").node;
    ClusterFacts facts =
        Fixture.without(
            facts(), Map.of(master.name(), ClusterHealth.timedOut(master, Duration.ZERO)));
    assertThat(Plans.ids(plan(withFirstMasterAt("10.77.0.99"), facts)))
        .noneMatch(id -> id.contains("firewall"));
  }

  @Test
  void aLeavingNodeIsAcceptedUntilItIsGone() {
    FakeHost leaving = host("w2");
    hosts.remove("w2");
    NodeRemoval removal =
        new NodeRemoval(
            leaving.node,
            NodeRemoval.Cause.REMOVED,
            Optional.of(leaving.facts()),
            Optional.empty(),
            true,
            Set.of());
    Plan<Action> plan =
        plan(enabled(Fixture.spec(3, 1)), facts().leaving(facts().hosts(), List.of(removal)));
    assertThat(admitted(plan, "w1")).containsExactly(leaving.settled);
    assertThat(waits(plan, "hosts/configure/w1", "hosts/firewall/w1")).isTrue();
    assertThat(waits(plan, "nodes/firewall/w1", "nodes/delete/w2")).isTrue();
  }

  @Test
  void theAddressesOfAnInterruptedRunAreReportedAndRemoved() {
    assertThat(new FirewallHealth(ON, facts()).problems()).isEmpty();
    host("w1").files.put(PlanPeers.FILE, "digest");
    assertThat(new FirewallHealth(ON, facts()).problems())
        .extracting(Problem::code)
        .containsExactly(FirewallError.FIREWALL_RULES_STALE);
    assertThat(Plans.ids(plan(ON, facts())))
        .filteredOn(id -> id.contains("firewall"))
        .containsExactly("nodes/firewall/w1");
  }

  @ParameterizedTest
  @CsvSource({
    "203.0.113.7, 1",
    "2001:db8::7, 1",
    "172.32.0.1, 1",
    "172.17.0.1, 0",
    "100.64.0.1, 0",
    "fd00::7, 0"
  })
  void anyPublicAddressOfAHostIsAWarningWithoutIt(String address, int warnings) {
    host("w1").local.add(address);
    assertThat(new FirewallHealth(OFF, facts()).exposure()).hasSize(warnings);
  }

  @Test
  void ipv6SubnetsAreTrustedOnlyIfANodeHasSeveralAddressesThere() {
    ClusterSpec spec = withFirstMasterAt("fd00::1");
    host("m1").local.addAll(List.of("fd00::1", "fd01::2"));
    assertThat(EffectiveSpec.of(spec, facts()).get(FirewallKeys.FIREWALL).trustsIpv6Subnets())
        .isFalse();
    host("m1").local.add("fd00::2");
    assertThat(EffectiveSpec.of(spec, facts()).get(FirewallKeys.FIREWALL).trustsIpv6Subnets())
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource({"fd00::2, false", "fd00::1, true"})
  void aDeprecatedVirtualIpDoesNotWidenTheRules(String deprecated, boolean trustsSubnets) {
    ClusterSpec spec = withFirstMasterAt("fd00::1");
    host("m1").local.addAll(List.of("fd00::1", "fd00::2"));
    host("m1").settings = Fixture.hazardous(Map.of("deprecated-addresses", deprecated));
    assertThat(EffectiveSpec.of(spec, facts()).get(FirewallKeys.FIREWALL).trustsIpv6Subnets())
        .isEqualTo(trustsSubnets);
  }
}
