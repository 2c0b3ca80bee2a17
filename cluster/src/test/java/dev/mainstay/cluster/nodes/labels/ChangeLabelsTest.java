package dev.mainstay.cluster.nodes.labels;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.api.KubeClient;
import dev.mainstay.cluster.api.Manifests;
import dev.mainstay.cluster.fixture.FakeApi;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.remote.RemoteScripts;
import dev.mainstay.ssh.Output;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ChangeLabelsTest {
  private static final String GET = "GET /api/v1/nodes/w1";
  private static final String PATCH = "PATCH /api/v1/nodes/w1";

  private final FakeHosts hosts = new FakeHosts();

  private void send(String changes) throws InterruptedException {
    new ChangeLabels(List.of(changes.split(" ", -1)))
        .send(
            KubeClient.doing(
                "labeling nodes",
                new RemoteScripts(hosts),
                Fixture.spec(1, 0).masters().getFirst()));
  }

  private void assertLastPatch(String yaml) {
    assertThat(Manifests.documents(FakeApi.requests(hosts.ran.getLast().stdin()).getFirst().body()))
        .isEqualTo(Manifests.documents(yaml));
  }

  @Test
  void setsAndRemovesKeysWithOneRequest() throws InterruptedException {
    hosts.api.answer(PATCH, 200, "{}");
    send("label w1 a/b=c empty= old- -- annotate w1 note=x=y- --");
    assertThat(hosts.ran).hasSize(1);
    assertLastPatch(
        "metadata: {labels: {a/b: c, empty: '', old: null}, annotations: {note: x=y-}}");
  }

  @Test
  void keepsTheTaintsThatAControllerAddsMeanwhile() throws InterruptedException {
    hosts.api.answer(GET, 200, "{}").answer(PATCH, 409, "{}");
    hosts.answer(
        "api/write",
        ran -> {
          Output output = hosts.api.respond(ran.stdin());
          hosts
              .api
              .answer(PATCH, 200, "{}")
              .answer(
                  GET,
                  200,
                  """
                  {"metadata": {"resourceVersion": "2"}, "spec": {"taints": [
                    {"key": "a", "effect": "NoSchedule"}, {"key": "a", "effect": "NoExecute", "timeAdded": "t"},
                    {"key": "b", "effect": "NoSchedule"}, {"key": "c", "effect": "NoExecute"}]}}
                  """);
          return output;
        });
    send("taint w1 a=new:NoSchedule b:NoSchedule- -- taint w1 c- --");
    assertLastPatch(
        """
        metadata: {resourceVersion: '2'}
        spec: {taints: [{key: a, value: new, effect: NoSchedule}, {key: a, effect: NoExecute, timeAdded: t}]}
        """);
  }

  @Test
  void endlessConflictsFailTheStep() {
    hosts.api.answer(GET, 200, "{}").answer(PATCH, 409, "{}");
    assertThatThrownBy(() -> send("taint w1 a:NoSchedule --")).hasMessageContaining("HTTP 409");
  }

  @Test
  void aRejectedProviderIdIsAnErrorOnlyIfTheNodeHasNone() throws InterruptedException {
    hosts.api.answer(PATCH, 422, "{}").answer(GET, 200, "{\"spec\": {\"providerID\": \"x\"}}");
    send("provider-id w1 id --");
    hosts.api.answer(GET, 200, "{}");
    assertThatThrownBy(() -> send("provider-id w1 id --"))
        .hasMessageContaining("labeling nodes failed");
  }
}
