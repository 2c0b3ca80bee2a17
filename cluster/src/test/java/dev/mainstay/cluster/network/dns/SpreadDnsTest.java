package dev.mainstay.cluster.network.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.ssh.Output;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SpreadDnsTest {
  private static final String MASTER =
      "'taints': [{'key': 'node-role.kubernetes.io/control-plane', 'effect': 'NoSchedule'}]";

  private final FakeHosts hosts = new FakeHosts();

  private static String pod(String name, String node, String ready, String metadata) {
    return "{'metadata': {%s 'name': '%s'}, 'spec': {'nodeName': '%s'}, 'status': {'conditions': [{'type': 'Ready', 'status': '%s'}]}}"
        .formatted(metadata, name, node, ready)
        .replace('\'', '"');
  }

  private static String ready(String name, String node) {
    return pod(name, node, "True", "");
  }

  /** The pods that are deleted if the only other node has {@code spec}. */
  private List<String> moved(String spec, String... pods) throws InterruptedException {
    hosts
        .api
        .list("/api/v1/namespaces/kube-system/pods", pods)
        .list(
            "/api/v1/nodes",
            "{\"metadata\": {\"name\": \"m1\"}}",
            "{'metadata': {'name': 'w1'}, 'spec': {%s}}".formatted(spec).replace('\'', '"'));
    boolean changed =
        new SpreadDns(Duration.ofMillis(1))
            .spread(new RemoteScripts(hosts), Fixture.spec(1, 0).masters().getFirst(), _ -> {});
    return hosts.ran.stream()
        .filter(ran -> changed && ran.script().equals("network/dns/spread"))
        .map(ran -> ran.arguments().getFirst())
        .toList();
  }

  @Test
  void thePodThatIsNotReadyMoves() throws Exception {
    assertThat(moved(MASTER, ready("a", "m1"), pod("b", "m1", "False", ""))).containsExactly("b");
  }

  @Test
  void podsThatAreSpreadOrAloneOrUnscheduledStay() throws Exception {
    assertThat(moved("", ready("a", "m1"), ready("b", "w1"))).isEmpty();
    assertThat(moved("", ready("a", "m1"), pod("b", "m1", "True", "'deletionTimestamp': 'now',")))
        .isEmpty();
    assertThat(moved("", ready("a", "m1"), ready("b", "m1"), pod("c", "", "False", ""))).isEmpty();
    assertThat(moved("")).isEmpty();
    assertThat(hosts.ran).noneMatch(ran -> ran.script().equals("network/dns/spread"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'unschedulable': true",
        "'taints': [{'key': 'node-role.kubernetes.io/control-plane', 'effect': 'NoExecute'}]",
        "'taints': [{'key': 'node.kubernetes.io/not-ready', 'effect': 'NoSchedule'}]",
        "'taints': [{'key': 'x', 'effect': 'PreferNoSchedule'}]"
      })
  void noPodMovesWithoutAnotherNodeThatAcceptsIt(String spec) throws Exception {
    assertThat(moved(spec, ready("a", "m1"), ready("b", "m1"))).isEmpty();
  }

  @Test
  void aWebhookThatBlocksNewPodsIsNoFailure() throws Exception {
    hosts.answer("network/dns/spread", new Output(75, "", "the webhook does not respond"));
    assertThat(moved("", ready("a", "m1"), ready("b", "m1"))).isEmpty();
  }
}
