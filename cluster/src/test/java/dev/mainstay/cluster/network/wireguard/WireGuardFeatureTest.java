package dev.mainstay.cluster.network.wireguard;

import static dev.mainstay.cluster.fixture.Plans.ids;
import static dev.mainstay.cluster.fixture.Plans.waits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Kind;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.cluster.changes.Planner;
import dev.mainstay.cluster.facts.ClusterIds;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.HostReport;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.facts.TunnelState.Mode;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.LiveSnapshot;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Reports;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.cluster.observe.NodeRemoval;
import dev.mainstay.cluster.observe.ObservationError;
import dev.mainstay.cluster.observe.PodEncryption;
import dev.mainstay.cluster.pipeline.ClusterState;
import dev.mainstay.cluster.pipeline.Feature;
import dev.mainstay.cluster.pipeline.Observation;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.cluster.remote.KeyedLines;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.Failure;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import dev.mainstay.model.Role;
import dev.mainstay.model.file.PodEncryptionKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WireGuardFeatureTest {

  private static final ClusterSpec FILE = Fixture.spec(1, 2);
  private static final ClusterSpec ON = FILE.with(PodEncryptionKey.ENCRYPT, Optional.of(true));
  private static final ClusterSpec OFF = FILE.with(PodEncryptionKey.ENCRYPT, Optional.of(false));
  private static final PeerList LIST =
      new PeerList(
          5,
          FILE.nodes().stream()
              .map(node -> peer(node.name().value(), node.address().value()))
              .toList());

  @TempDir Path folder = Path.of("");
  private final Map<String, FakeHost> hosts = new TreeMap<>();
  private final Map<NodeName, Failure> unreachable = new HashMap<>();
  private PeerList stored = LIST;

  static ClusterSpec parse(String lines) {
    return decode(lines).spec().orElseThrow();
  }

  private static ClusterFile.Decoded decode(String lines) {
    return ClusterFile.decode(
        "name: demo\nkubernetes: %s\n%s\n".formatted(KubernetesVersion.DEFAULT, lines),
        Path.of("cluster.yaml"),
        Path.of("/"));
  }

  static Peer peer(String name, String... addresses) {
    return new Peer(name, name + "A".repeat(43 - name.length()) + "=", List.of(addresses));
  }

  private FakeHost host(String name) {
    return Objects.requireNonNull(hosts.get(name));
  }

  private void provision(Mode mode) {
    FILE.nodes().forEach(node -> provision(node.name().value(), mode, ""));
  }

  /** {@code report} has more lines of the host's report. */
  private void provision(String name, Mode mode, String report) {
    FakeHost host = FakeHost.of(FILE, name);
    if (mode != Mode.ABSENT) {
      Peer peer = peer(name, host.node.address().value());
      host.runtime =
          Reports.runtime(
              KeyedLines.parse(
                  "wireguard-mode %s\nwireguard-key %s\nwireguard-generation 5\nwireguard-entry %s\n%s"
                      .formatted(mode.word(), peer.key(), peer.line(), report)),
              Map.of());
      host.files.put(PeerList.FILE, HostFile.sha256(LIST.text()));
    }
    hosts.put(name, host.at(Stage.PROVISIONED, ON, Fixture.bundle(folder)));
  }

  private void powerOff(String name) {
    hosts.remove(name);
    unreachable.put(
        new NodeName(name),
        new Failure.Unreachable(ObservationError.HOSTS_UNREACHABLE, "off", "", true));
  }

  private ClusterFacts facts(ClusterSpec spec) {
    ClusterApi api =
        new LiveSnapshot(spec)
            .edit(
                "/configmaps/mainstay-wireguard",
                map -> map.putObject("data").put("peers", stored.text()))
            .in(Fixture.api(spec, Fixture.bundle(folder)));
    Map<NodeName, HostFacts> observed = new HashMap<>();
    hosts.values().forEach(host -> observed.put(host.node.name(), host.facts()));
    return new ClusterFacts(
        observed,
        unreachable,
        Optional.of(api).filter(_ -> observed.values().stream().anyMatch(HostFacts::isNode)));
  }

  private Plan<Action> plan(ClusterSpec spec) {
    return plan(spec, facts(spec));
  }

  private Plan<Action> plan(ClusterSpec spec, ClusterFacts facts) {
    Artifact tools =
        new Artifact(
            "wireguard-tools",
            "1",
            "amd64",
            "f".repeat(64),
            1,
            "test",
            Kind.ARCHIVE,
            "file",
            0,
            Pack.WIREGUARD_ON_HOSTS,
            Set.of(Role.values()));
    hosts.values().forEach(host -> host.artifacts.add(tools.sha256()));
    Bundle bundle = Fixture.bundle(folder).withAddons(Map.of(tools, folder));
    ClusterFacts delivered = facts(spec).leaving(facts(spec).hosts(), facts.removals());
    Observation observation =
        new Observation(
            new FakeHosts(),
            Plans.input(spec, delivered, bundle),
            spec.kubernetes(),
            Optional.empty(),
            Optional.empty());
    new WireGuardFeature().observe(observation);
    return Planner.plan(observation.input());
  }

  private List<String> problems(ClusterSpec spec) {
    return new TunnelHealth(spec, facts(spec))
        .problems().stream()
            .map(problem ->
                "%s %s: %s"
                    .formatted(
                        problem.isError() ? "error" : "warning", problem.where(), problem.what()))
            .toList();
  }

  private static HostFile modeFile(Plan<Action> plan, String node) {
    return Plans.step(plan, "hosts/configure/" + node).action().writtenFiles().stream()
        .filter(file -> file.path().endsWith("wireguard-mode"))
        .findFirst()
        .orElse(TunnelFiles.firstMode(true));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {}                               | new     | true
          {}                               | old     | true
          {encrypt: false}                 | new     | false
          {backend: host-gw}               | new     | false
          {plugin: cilium}                 | new     | true
          {plugin: cilium}                 | old     | false
          {plugin: cilium, encrypt: true}  | old     | true
          {plugin: none}                   | new     | false
          {}                               | adopted | false
          {plugin: none, encrypt: true}    | adopted | true
          """)
  void theDefaultDependsOnTheNetworkAndTheCluster(
      String network, String cluster, boolean encrypts) {
    ClusterSpec file = parse("masters: {m1: 10.77.0.11}\nnetwork: " + network);
    FakeHost host = FakeHost.of(file, "m1");
    String id =
        switch (cluster) {
          case "new" -> ClusterIds.generate();
          case "old" -> "11111111-0000-8000-8002-555555555555";
          default -> ClusterIds.ofAdopted("ca");
        };
    host.identity = Optional.of(new NodeIdentity(id, "demo", "m1", "master", host.machineId));
    ClusterSpec spec =
        EffectiveSpec.of(file, Fixture.facts(List.of(host.facts()), Optional.empty()));
    assertThat(spec.get(PodEncryptionKey.ENCRYPT).orElse(false)).isEqualTo(encrypts);
    boolean isCilium = network.contains("cilium");
    assertThat(Pack.usedBy(spec).contains(Pack.WIREGUARD)).isEqualTo(encrypts && !isCilium);
    assertThat(PodEncryptionKey.usesCilium(spec)).isEqualTo(encrypts && isCilium);
  }

  @Test
  void aBackendWithoutATunnelCannotBeEncrypted() {
    assertThat(
            decode("masters: {m1: 10.77.0.11}\nnetwork: {backend: host-gw, encrypt: true}")
                .problems())
        .singleElement()
        .matches(problem -> problem.isError() && problem.what().contains("no tunnel"));
  }

  @Test
  void theNodesOfANewClusterRequireEncryptionBeforeTheyJoin() {
    FILE.nodes().forEach(node -> hosts.put(node.name().value(), new FakeHost(node)));
    Plan<Action> plan = plan(ON);
    assertThat(modeFile(plan, "m1").isAbsent()).isTrue();
    assertThat(waits(plan, "workers/join/w1", "hosts/wireguard/w1")).isTrue();
    assertThat(waits(plan, "workers/join/w1", "hosts/configure/w2")).isFalse();
    assertThat(waits(plan, "cluster/verify", PlanTunnels.PEERS)).isTrue();
    assertThat(ids(plan)).doesNotContain(StartEncrypting.ID);
  }

  @Test
  void aResumedCreationStoresTheListThatItsHostsAlreadyHave() {
    for (NodeSpec node : FILE.nodes()) {
      provision(node.name().value(), Mode.REQUIRE, "");
      FakeHost unjoined = new FakeHost(node);
      unjoined.runtime = host(node.name().value()).runtime;
      hosts.put(node.name().value(), unjoined);
    }
    assertThat(ids(plan(ON))).contains(PlanTunnels.PEERS).doesNotContain("hosts/wireguard/w1");
  }

  @Test
  void aRunningClusterStartsToEncryptAfterAllOtherSteps() {
    provision(Mode.ABSENT);
    Plan<Action> plan = plan(ON);
    assertThat(modeFile(plan, "w1").content()).isEqualTo("standby\n");
    assertThat(ids(plan).getLast()).isEqualTo(StartEncrypting.ID);
    assertThat(waits(plan, StartEncrypting.ID, "cluster/verify")).isTrue();
    assertThat(problems(ON)).singleElement().asString().contains("warning", "not encrypted yet");
  }

  @Test
  void itDoesNotStartWhileANodeIsUnreachableOrByAutopilot() {
    provision(Mode.ABSENT);
    assertThat(ids(plan(ON.with(EffectiveSpec.AS_APPLIED, true))))
        .noneMatch(id -> id.matches(".*(wireguard|network/).*"));
    powerOff("w2");
    assertThat(ids(plan(ON))).contains("hosts/wireguard/w1").doesNotContain(StartEncrypting.ID);
  }

  @Test
  void anEncryptedClusterNeedsNoStepEvenIfANodeIsOff() {
    provision(Mode.REQUIRE);
    assertThat(ids(plan(ON))).isEmpty();
    powerOff("w2");
    assertThat(ids(plan(ON))).noneMatch(id -> id.matches(".*(wireguard|network/).*"));
    assertThat(problems(ON)).isEmpty();
  }

  @Test
  void anInterruptedChangeIsFinished() {
    provision(Mode.SEND);
    assertThat(ids(plan(ON))).containsExactly(StartEncrypting.ID);
    provision("m1", Mode.REQUIRE, "");
    assertThat(Plans.step(plan(ON), "hosts/wireguard/w1").action())
        .isEqualTo(new PeerAction.Announce(host("w1").node, Optional.of(Mode.REQUIRE)));
  }

  @Test
  void oneNodeThatHasMissedAChangeDoesNotSwitchTheOthers() {
    provision(Mode.ABSENT);
    provision("w1", Mode.REQUIRE, "");
    Plan<Action> plan = plan(ON);
    assertThat(modeFile(plan, "m1").content()).isEqualTo("standby\n");
    assertThat(Plans.step(plan, "hosts/wireguard/w1").action())
        .isEqualTo(new PeerAction.Announce(host("w1").node, Optional.of(Mode.STANDBY)));
    assertThat(ids(plan)).contains(StartEncrypting.ID);
    assertThat(ids(plan(OFF.with(EffectiveSpec.AS_APPLIED, true))))
        .noneMatch(id -> id.matches(".*(wireguard|network/).*"));
  }

  @Test
  void aHostThatHasLostItsModeDoesNotOutvoteOneInStandby() {
    provision(Mode.STANDBY);
    provision("w1", Mode.REQUIRE, "");
    powerOff("w2");
    assertThat(PodEncryption.isRequired(ON, facts(ON))).isFalse();
    provision("m1", Mode.ABSENT, "");
    assertThat(PodEncryption.isRequired(ON, facts(ON))).isTrue();
  }

  @Test
  void aReplacedMachineKeepsItsKeyUntilItIsDrained() {
    provision(Mode.REQUIRE);
    FakeHost old = host("w2");
    hosts.put("w2", FakeHost.of(FILE, "w2"));
    NodeRemoval removal =
        new NodeRemoval(
            Fixture.node("w2", Role.WORKER, "10.77.0.99"),
            NodeRemoval.Cause.REPLACED,
            Optional.of(old.facts()),
            Optional.empty(),
            true,
            Set.of());
    Plan<Action> plan = plan(ON, facts(ON).leaving(Map.of(), List.of(removal)));
    assertThat(waits(plan, "hosts/wireguard/w2", "nodes/drain/w2")).isTrue();
  }

  @Test
  void aMovedNodeIsAnnounced() {
    provision(Mode.REQUIRE);
    List<NodeSpec> nodes = new ArrayList<>(FILE.nodes());
    nodes.set(1, Fixture.node("w1", Role.WORKER, "10.77.0.99"));
    host("w1").local.add("10.77.0.99");
    assertThat(
            ids(
                plan(
                    Fixture.spec(nodes, FILE.settings())
                        .with(PodEncryptionKey.ENCRYPT, Optional.of(true)))))
        .contains("hosts/wireguard/w1", PlanTunnels.PEERS)
        .doesNotContain("hosts/wireguard/w2");
  }

  @Test
  void aRemovedNodeLosesItsAccessAfterItsDrain() {
    provision(Mode.REQUIRE);
    FakeHost leaving = Objects.requireNonNull(hosts.remove("w2"));
    ClusterSpec smaller = Fixture.spec(1, 1).with(PodEncryptionKey.ENCRYPT, Optional.of(true));
    Plan<Action> plan =
        plan(
            smaller,
            facts(smaller)
                .leaving(
                    Map.of(),
                    List.of(
                        new NodeRemoval(
                            leaving.node,
                            NodeRemoval.Cause.REMOVED,
                            Optional.of(leaving.facts()),
                            Optional.empty(),
                            true,
                            Set.of()))));
    assertThat(plan.steps())
        .filteredOn(step -> step.node().equals("w2"))
        .isNotEmpty()
        .allMatch(step -> waits(plan, PlanTunnels.PEERS, step.id()));
  }

  @Test
  void aListThatARestoreBroughtBackIsReportedAndReplaced() {
    provision(Mode.REQUIRE);
    stored = new PeerList(4, LIST.peers().subList(0, 2));
    assertThat(problems(ON)).singleElement().asString().contains("outdated");
    assertThat(ids(plan(ON))).contains(PlanTunnels.PEERS);
  }

  @Test
  void turningItOffWaitsForNothingAndPrecedesAJoin() {
    provision(Mode.REQUIRE);
    hosts.put("w2", FakeHost.of(FILE, "w2"));
    Plan<Action> plan = plan(OFF);
    assertThat(Plans.step(plan, StopEncrypting.ID).after()).isEmpty();
    assertThat(waits(plan, "workers/join/w2", StopEncrypting.ID)).isTrue();
    assertThat(waits(plan, "cluster/addons/wireguard", StopEncrypting.ID)).isTrue();
    assertThat(problems(OFF)).singleElement().asString().contains("still have a WireGuard tunnel");
  }

  @Test
  void theStatusNamesEachPairWithoutAHandshakeOnce() {
    provision("m1", Mode.REQUIRE, "wireguard-silent w2");
    provision("w1", Mode.REQUIRE, "");
    provision("w2", Mode.REQUIRE, "wireguard-silent m1\nwireguard-silent w1");
    assertThat(problems(ON))
        .containsExactly("error w2: has no WireGuard handshake with m1, w1 on UDP port 7447");
    provision("w2", Mode.REQUIRE, "wireguard-down 1");
    assertThat(problems(ON))
        .containsExactly("error w2: the WireGuard tunnel is down, or its rules were changed");
    assertThat(ids(plan(ON))).contains("hosts/wireguard/w2");
    powerOff("w2");
    assertThat(problems(ON)).isEmpty();
  }

  @Test
  void theProbeNeedsBothIpFamiliesOfEveryOtherNode() {
    Map<Peer, HostReport> outputs = new LinkedHashMap<>();
    outputs.put(
        peer("m1", "192.0.2.1", "fd00::1"),
        HostReport.parse("wireguard-mode standby\nheard 192.0.2.2\nheard fd00::2"));
    outputs.put(
        peer("w1", "192.0.2.2", "fd00::2"),
        HostReport.parse("wireguard-mode standby\nheard 192.0.2.1"));
    assertThat(StartEncrypting.problems(outputs))
        .singleElement()
        .matches(problem ->
            problem.where().equals("w1")
                && problem.what().startsWith("packets from m1 to UDP port 8472"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
              {}                                  | flannel flannel.1                | ''
              {}                                  | no-module -                      | wireguard-go encrypts
              {}                                  | no-module -;no-tun -             | /dev/net/tun
              {}                                  | port-in-use -                    | UDP port 7447
              {}                                  | other-vxlan own                  | the interface own
              {}                                  | ipv6-rpfilter -                  | IPv6_rpfilter=loose
          {plugin: cilium}                    | no-module -                      | Cilium needs
              {plugin: cilium}                    | other-vxlan cilium_vxlan         | ''
              {plugin: none}                      | flannel flannel.1                | ''
              {plugin: none}                      | flannel flannel.1;direct-route x | only a running flannel
              {plugin: none}                      | ''                               | only a running flannel
              {pods: "10.244.0.0/16,fd00:1::/56", mtu: 1400} | ''                    | at least 1410
          """)
  void thePreflightNamesWhatStandsInTheWay(String network, String output, String expected) {
    ClusterSpec spec =
        parse("masters: {m1: 10.77.0.11}\nnetwork: " + network)
            .with(PodEncryptionKey.ENCRYPT, Optional.of(true));
    List<Problem> problems =
        new CheckTunnelHosts(
                new Queries(new FakeHosts()),
                spec,
                Fixture.facts(
                    List.of(
                        FakeHost.of(spec, "m1")
                            .at(Stage.PROVISIONED, spec, Fixture.bundle(folder))
                            .facts()),
                    Optional.empty()))
            .problems(Map.of(spec.nodes().getFirst(), Optional.of(output.replace(';', '\n'))));
    assertThat(problems)
        .hasSize(expected.isEmpty() ? 0 : 1)
        .allMatch(problem -> problem.what().contains(expected));
  }

  @Test
  void aPlanRefusesAnMtuThatIsTooLowForAnEncryptedCluster() throws InterruptedException {
    provision(Mode.REQUIRE);
    ClusterSpec spec =
        parse(
            "masters: {m1: 10.77.0.11}\n"
                + "network: {pods: '10.244.0.0/16,fd00:1::/56', mtu: 1400, encrypt: true}");
    assertThat(
            new WireGuardFeature()
                .preflight(
                    new FakeHosts(), new ClusterState(spec, spec, facts(ON)), Feature.Purpose.PLAN))
        .anyMatch(problem -> problem.isError() && problem.what().contains("at least 1410"));
  }
}
