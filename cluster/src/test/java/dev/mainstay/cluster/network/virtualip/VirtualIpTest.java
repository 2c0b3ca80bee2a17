package dev.mainstay.cluster.network.virtualip;

import static dev.mainstay.cluster.fixture.Plans.ids;
import static dev.mainstay.cluster.fixture.Plans.step;
import static dev.mainstay.cluster.fixture.Plans.waits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.bundle.Kind;
import dev.mainstay.bundle.addons.Pack;
import dev.mainstay.bundle.virtualip.Keepalived;
import dev.mainstay.cluster.facts.HostFacts;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.kubeadm.KubeadmConfig;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.remote.Queries;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ErrorCode;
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
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The plans, the checks and the health of the virtual IP. */
final class VirtualIpTest {
  private static final String VIP = "virtualIP: 10.77.0.10";
  private static final String PHASE = PlanVirtualIp.PHASE + "/";
  private static final String DIGEST = "f".repeat(64);
  private static final String CONFIGURED = "configured 10.77.0.10\n";
  private static final String HOLDS = "holds 1\n";

  private final Bundle bundle;
  private final FakeHosts hosts = new FakeHosts();

  VirtualIpTest(@TempDir Path folder) {
    Artifact keepalived =
        new Artifact(
            Keepalived.NAME,
            "2.3.3",
            "amd64",
            DIGEST,
            1,
            "a test",
            Kind.ARCHIVE,
            "keepalived.tar.gz",
            0,
            Keepalived.FOLDER,
            Set.of(Role.MASTER));
    bundle = Fixture.bundle(folder).withAddons(Map.of(keepalived, folder));
  }

  private static ClusterSpec spec(String line) {
    return spec("m1: 10.77.0.11, m2: 10.77.0.12, m3: 10.77.0.13", line);
  }

  private static ClusterSpec spec(String masters, String line) {
    String text =
        """
        name: demo
        kubernetes: 1.36.3
        profile: none
        masters: {%s}
        workers: {w1: 10.77.0.21}
        %s
        """
            .formatted(masters, line);
    return ClusterFile.decode(text, Path.of("cluster.yaml"), Path.of("/")).spec().orElseThrow();
  }

  /**
   * A cluster that matches {@code applied}, and empty hosts for the other nodes of {@code wanted}.
   */
  private ClusterFacts facts(ClusterSpec applied, ClusterSpec wanted, Consumer<FakeHost> change) {
    List<HostFacts> all = new ArrayList<>();
    for (NodeSpec node : wanted.nodes()) {
      FakeHost host = new FakeHost(node);
      if (applied.node(node.name()).isPresent()) {
        host.at(Stage.PROVISIONED, applied, bundle);
        host.artifacts.add(DIGEST);
        applied
            .endpoints()
            .virtualIp()
            .filter(_ -> node.isMaster())
            .ifPresent(address -> {
              VirtualIpFiles.of(applied, address, node, DIGEST)
                  .forEach(file -> host.files.put(file.path(), file.sha256()));
              host.units.put(VirtualIpFiles.UNIT, "active enabled");
            });
      }
      change.accept(host);
      all.add(host.facts());
    }
    return Fixture.facts(all, Optional.of(Fixture.api(applied, bundle)));
  }

  private Plan<Action> plan(ClusterSpec applied, ClusterSpec wanted) {
    return Plans.of(wanted, facts(applied, wanted, _ -> {}), bundle);
  }

  private static List<String> own(Plan<Action> plan) {
    return ids(plan).stream()
        .filter(id -> id.startsWith(PHASE))
        .map(id -> id.substring(PHASE.length()))
        .toList();
  }

  @Test
  void aNewClusterGetsItAfterTheMastersHaveJoinedAndNoNodeWaitsForIt() {
    ClusterSpec spec = spec(VIP);
    ClusterFacts empty =
        Fixture.facts(
            spec.nodes().stream().map(node -> new FakeHost(node).facts()).toList(),
            Optional.empty());
    Plan<Action> plan = Plans.of(spec, empty, bundle);
    assertThat(own(plan)).containsExactly("address/check", "m1", "m2", "m3", "address/await");
    assertThat(waits(plan, PHASE + "m1", "masters/join/m3")).isTrue();
    assertThat(waits(plan, "workers/join/w1", PHASE + "m1")).isFalse();
    assertThat(KubeadmConfig.ofCluster(spec, spec.masters().getFirst()))
        .contains("- 10.77.0.10\n", "controlPlaneEndpoint: api.demo.internal:7443");
  }

  @Test
  void itIsAddedChangedAndRemovedWithoutDisruption() {
    assertThat(own(plan(spec(VIP), spec(VIP)))).isEmpty();
    Plan<Action> added = plan(spec(""), spec(VIP));
    assertThat(ids(added)).contains("cluster/settings/kubeadm-config", PHASE + "address/check");
    assertThat(added.steps()).allMatch(step -> step.disrupts() == Disruption.NONE);
    assertThat(step(plan(spec(VIP), spec("virtualIP: 10.77.0.9")), PHASE + "m2").what())
        .isEqualTo("reconfigure keepalived for the virtual IP 10.77.0.9");
    Plan<Action> removed = plan(spec(VIP), spec(""));
    assertThat(own(removed)).containsExactly("m1", "m2", "m3");
    assertThat(step(removed, PHASE + "m1").action()).isInstanceOf(VirtualIpAction.Remove.class);
  }

  @Test
  void theHolderKnowsANewMasterBeforeThatOneStarts() {
    Plan<Action> plan = plan(spec("m3: 10.77.0.13", VIP), spec(VIP));
    assertThat(own(plan)).containsExactly("m3", "m1", "m2", "address/await");
    assertThat(waits(plan, PHASE + "m1", PHASE + "m3")).isTrue();
    assertThat(
            ((VirtualIpAction.Configure) step(plan, PHASE + "m3").action())
                .files()
                .getLast()
                .content())
        .contains("own=10.77.0.13\n", "peers='10.77.0.11 10.77.0.12'\n", "priority=50\n");
  }

  @Test
  void aStoppedServiceIsReportedAndStarted() {
    ClusterSpec spec = spec(VIP);
    ClusterFacts facts =
        facts(
            spec,
            spec,
            host -> {
              if (host.hostname.equals("m2")) {
                host.units.put(VirtualIpFiles.UNIT, "inactive enabled");
              }
            });
    assertThat(VirtualIpHealth.stoppedServices(spec, facts))
        .extracting(Problem::where)
        .containsExactly("m2");
    assertThat(own(Plans.of(spec, facts, bundle))).containsExactly("m2", "address/await");
  }

  /** Each master reports a /24, and what {@code extra} has for its name. */
  private ClusterFacts reporting(Map<String, String> extra) {
    hosts.answer(
        "network/virtualip/look",
        ran ->
            new Output(
                0,
                "inspected 1\nown %s/24\n%s"
                    .formatted(ran.arguments().getLast(), extra.getOrDefault(ran.node(), "")),
                ""));
    return facts(spec(""), spec(""), _ -> {});
  }

  private List<String> check(String line, Map<String, String> extra) throws InterruptedException {
    return new CheckVirtualIp(new Queries(hosts))
        .check(spec(line), reporting(extra)).stream().map(Problem::what).toList();
  }

  @Test
  void refusesAnAddressOutsideTheSubnet() throws InterruptedException {
    assertThat(check("virtualIP: 10.77.1.10", Map.of()))
        .hasSize(3)
        .contains("10.77.1.10 is outside the subnet 10.77.0.0/24 of m1 (10.77.0.11)");
    assertThat(check("virtualIP: 10.77.0.255", Map.of()))
        .hasSize(3)
        .allMatch(what -> what.contains("is a reserved address"));
    assertThat(hosts.scripts()).noneMatch(script -> script.contains("probe"));
  }

  @Test
  void refusesAnAddressInUseUnlessItIsTheClustersOwn() throws InterruptedException {
    hosts.answer("network/virtualip/probe", new Output(0, "52:54:00:12:34:56\n", ""));
    assertThat(check(VIP, Map.of()))
        .containsExactly(
            "10.77.0.10 is already in use by the machine with the MAC address 52:54:00:12:34:56");
    assertThat(check(VIP, Map.of("m2", HOLDS)))
        .containsExactly("10.77.0.10 is already in use by m2 (10.77.0.12)");
    assertThat(check(VIP, Map.of("m1", "configured 10.77.0.9\n"))).hasSize(1);
    assertThat(check(VIP, Map.of("m1", CONFIGURED))).isEmpty();
    hosts.answer("network/virtualip/probe", new Output(0, "free\n", ""));
    assertThat(check(VIP, Map.of())).isEmpty();
    hosts.answer("network/virtualip/probe", new Output(1, "", ""));
    assertThat(check(VIP, Map.of()))
        .containsExactly("m1 (10.77.0.11) could not check whether 10.77.0.10 is in use");
  }

  @Test
  void problemsOfAConfiguredAddressBlockNoPlan() throws InterruptedException {
    String moved = "configured 10.77.1.10\n" + HOLDS;
    assertThat(
            new CheckVirtualIp(new Queries(hosts))
                .beforePlan(
                    spec("virtualIP: 10.77.1.10"), reporting(Map.of("m1", moved, "m2", moved))))
        .noneMatch(Problem::isError)
        .extracting(Problem::code)
        .contains(VirtualIpError.VIRTUAL_IP_OUTSIDE_SUBNET, VirtualIpError.VIRTUAL_IP_SPLIT_BRAIN);
  }

  @Test
  void aBundleWithoutKeepalivedPostponesIt(@TempDir Path folder) {
    Bundle without = Fixture.bundle(folder);
    assertThat(Pack.usedBy(spec(VIP).withoutAddons())).isEmpty();
    assertThat(own(Plans.of(spec(VIP), facts(spec(""), spec(VIP), _ -> {}), without))).isEmpty();
    assertThat(PlanVirtualIp.postponement(spec(VIP), without)).isPresent();
    assertThat(PlanVirtualIp.postponement(spec(VIP), bundle)).isEmpty();
  }

  @Test
  void exactlyOneMasterMustHoldIt() throws InterruptedException {
    assertThat(health(Map.of("m2", HOLDS))).isEmpty();
    assertThat(health(Map.of())).containsExactly(VirtualIpError.VIRTUAL_IP_NOT_HELD);
    assertThat(health(Map.of("m1", HOLDS, "m3", HOLDS)))
        .containsExactly(VirtualIpError.VIRTUAL_IP_SPLIT_BRAIN);
  }

  private List<ErrorCode> health(Map<String, String> extra) throws InterruptedException {
    return VirtualIpHealth.of(new Queries(hosts), spec(VIP), reporting(extra)).problems().stream()
        .map(Problem::code)
        .toList();
  }
}
