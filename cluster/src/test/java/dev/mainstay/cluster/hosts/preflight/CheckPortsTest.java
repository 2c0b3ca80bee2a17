package dev.mainstay.cluster.hosts.preflight;

import static dev.mainstay.cluster.fixture.Fixture.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Problem;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CheckPortsTest {
  private static final ClusterSpec SPEC = spec(3, 2);

  private static NodeSpec node(String name) {
    return SPEC.node(new NodeName(name)).orElseThrow();
  }

  @Test
  void mastersNeedMoreOfEachOtherThanWorkers() {
    assertThat(CheckPorts.needed(SPEC, node("m1"), node("m2")))
        .extracting(CheckPorts.Port::toString)
        .containsExactly("tcp/6443", "tcp/7444", "tcp/2379", "tcp/2380", "tcp/10250", "udp/8472");
    assertThat(CheckPorts.needed(SPEC, node("w1"), node("m2")))
        .extracting(CheckPorts.Port::toString)
        .containsExactly("tcp/6443", "tcp/7444", "udp/8472");
    assertThat(CheckPorts.needed(SPEC, node("m1"), node("w1")))
        .extracting(CheckPorts.Port::toString)
        .containsExactly("tcp/10250", "udp/8472");
  }

  @Test
  void hostsThatLackTheSamePortsStandInOneLine() {
    String m1 = node("m1").address().value();
    String closed = "unreached tcp/%1$s/7444\nunreached tcp/%1$s/6443\n".formatted(m1);
    List<Problem> problems =
        CheckPorts.problems(
            SPEC,
            SPEC.nodes(),
            SPEC.nodes(),
            List.of(
                new CheckPorts.Said(node("m2"), closed + "unreached udp/%s/8472\n".formatted(m1)),
                new CheckPorts.Said(node("w1"), closed),
                new CheckPorts.Said(node("w2"), closed)));
    assertThat(problems)
        .extracting(Problem::where, Problem::what)
        .containsExactly(
            tuple("m1 (%s)".formatted(m1), "w1, w2 cannot reach TCP ports 6443, 7444 on this host"),
            tuple(
                "m1 (%s)".formatted(m1),
                "m2 cannot reach TCP ports 6443, 7444 and UDP port 8472 on this host"));
  }

  private static CheckPorts.Said closed(String from, String to, int port) {
    return new CheckPorts.Said(
        node(from), "unreached tcp/%s/%d\n".formatted(node(to).address(), port));
  }

  @Test
  void whatIsClosedBetweenNodesThatAreThereKeepsNobodyFromJoining() {
    List<Problem> problems =
        CheckPorts.problems(
            SPEC,
            SPEC.nodes(),
            List.of(node("w2")),
            List.of(
                closed("m1", "w1", 10250),
                closed("m2", "w2", 10250),
                closed("w1", "m3", 6443),
                closed("w2", "m3", 6443)));
    assertThat(problems)
        .extracting(Problem::what, Problem::isError)
        .containsExactly(
            tuple("w2 cannot reach TCP port 6443 on this host", true),
            tuple("w1 cannot reach TCP port 6443 on this host", false),
            tuple("m1 cannot reach TCP port 10250 on this host", false),
            tuple("m2 cannot reach TCP port 10250 on this host", true));
  }

  @Test
  void aMastersFirewallHasToKnowThePodsToo() {
    List<Problem> problems =
        CheckPorts.problems(
            SPEC,
            SPEC.nodes(),
            SPEC.nodes(),
            List.of(closed("w1", "m1", 6443), closed("m1", "w1", 10250)));
    assertThat(problems.getFirst().advice()).contains("10.244.0.0/16").contains("TCP port 6443");
    assertThat(problems.getLast().advice()).doesNotContain("10.244.0.0/16");
  }

  @Test
  void theTunnelOfPodsSecondIpFamilyIsNamedWhereItIsClosed() {
    FakeHost host = FakeHost.of(SPEC, "w1");
    host.second.put(node("w1").address().value(), "2001:db8::21");
    ClusterFacts facts = Fixture.facts(List.of(host.facts()), Optional.empty());
    List<CheckPorts.Said> said =
        List.of(
            new CheckPorts.Said(node("m1"), "unreached udp/2001:db8::21/8472\n"),
            new CheckPorts.Said(node("m2"), "unreached udp/2001:db8::22/8472\n"));
    assertThat(CheckPorts.closedToSecondFamily(facts, node("w1"), said).map(Problem::what))
        .hasValue(
            "m1 cannot reach UDP port 8472 on this host at 2001:db8::21; the pod network needs that"
                + " port");
    assertThat(CheckPorts.closedToSecondFamily(facts, node("w1"), said.subList(1, 2))).isEmpty();
    assertThat(CheckPorts.closedToSecondFamily(facts, node("w2"), said)).isEmpty();
  }
}
