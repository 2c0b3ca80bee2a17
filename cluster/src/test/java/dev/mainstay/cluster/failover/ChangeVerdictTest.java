package dev.mainstay.cluster.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.api.ApiRequest;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.controller.http.HttpKubernetes;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ChangeVerdictTest {
  private static final String LEASE = HttpKubernetes.LEASES + "/w1";
  private static final String NODE = "/api/v1/nodes/w1";

  private final FakeHosts hosts = new FakeHosts();
  private final List<ApiRequest> patches = new CopyOnWriteArrayList<>();
  private final ChangeVerdict verdict =
      new ChangeVerdict(
          new RemoteScripts(hosts), Fixture.spec(1, 0).masters().getFirst(), "fencing w1");

  ChangeVerdictTest() {
    hosts.api.answer(
        "PATCH .*",
        request -> {
          patches.add(request);
          return lease("1");
        });
  }

  private static String lease(String renewal) {
    return "{\"metadata\": {\"name\": \"w1\", \"resourceVersion\": \"7\"}, \"spec\": {\"renewTime\": \"%s\"}}"
        .formatted(renewal);
  }

  @Test
  void clearingAVerdictKeepsTheTaintsOfTheUser() {
    hosts
        .api
        .answer("GET " + LEASE, 200, lease("1"))
        .answer(
            "GET " + NODE,
            200,
            """
            {"metadata": {"name": "w1", "resourceVersion": "9"}, "status": {}, "spec": {"taints": [\
            {"key": "failover.mainstay.dev/dead", "effect": "NoSchedule"},\
            {"key": "node.kubernetes.io/out-of-service", "value": "own]", "effect": "NoExecute"}]}}\
            """);
    verdict.clear("w1");
    assertThat(patches).map(ApiRequest::path).containsExactly(LEASE, NODE);
    assertThat(patches.getLast().body())
        .contains("\"own]\"", "\"resourceVersion\":\"9\"")
        .doesNotContain("dead");
  }

  @Test
  void aNodeThatRenewsItsLeaseIsNotFenced() {
    AtomicInteger renewals = new AtomicInteger();
    hosts.api.answer("GET " + LEASE, _ -> lease("" + renewals.incrementAndGet()));
    assertThatThrownBy(() -> verdict.confirmOff("w1", "A person"))
        .hasMessageContaining("its machine is running");
    assertThat(patches).isEmpty();
  }
}
