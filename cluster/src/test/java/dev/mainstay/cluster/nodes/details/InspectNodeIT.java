package dev.mainstay.cluster.nodes.details;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.ssh.Output;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Runs the real script with a fake crictl. */
final class InspectNodeIT extends ScriptSandbox {
  private static final String PROGRAMS =
      """
      cat > /usr/local/bin/crictl <<'EOF'
      #!/bin/sh
      pod='"labels": {"io.kubernetes.pod.namespace": "shop", "io.kubernetes.pod.name": "web"}'
      echo '{"containers": [
        {"metadata": {"name": "a", "attempt": 4}, "state": "CONTAINER_RUNNING", '"$pod"'},
        {"metadata": {"name": "a", "attempt": 3}, "state": "CONTAINER_EXITED", '"$pod"'}]}'
      EOF
      chmod +x /usr/local/bin/crictl
      """;
  private static final Output REFUSED = new Output(1, "", "connection refused");

  private static final String NODE =
      """
      {"spec": {"unschedulable": true}, "status": {"conditions": [
        {"type": "Ready", "status": "Unknown", "lastTransitionTime": null}]}}
      """;
  private static final String POD =
      """
      {"metadata": {"namespace": "shop", "name": "web"},
        "status": {"phase": "Running", "containerStatuses": [{"state": {"running": {}}},
        {"restartCount": 2, "state": {"waiting": {"reason": "CrashLoopBackOff"}}}]}}
      """;

  private Output run(String before) throws Exception {
    return new Output(0, sandbox(PROGRAMS + before + script("nodes/details/host")).out(), "");
  }

  private static NodeDetails inspect(Output host, String master) throws InterruptedException {
    ClusterSpec spec = Fixture.spec(3, 1);
    FakeHosts hosts = new FakeHosts();
    hosts.answer("nodes/details/host", host);
    hosts.api.answer("GET /api/v1/nodes/w1.demo.internal", 200, NODE).list("/api/v1/pods", POD);
    hosts.answer(
        "api/read", ran -> ran.node().equals(master) ? hosts.api.respond(ran.stdin()) : REFUSED);
    return new InspectNode(hosts).inspect(spec, spec.workers().getFirst());
  }

  @Test
  void withoutTheApiThePodsComeFromContainerd() throws Exception {
    NodeDetails details = inspect(run(""), "none");
    assertThat(details.kubernetes()).isEmpty();
    assertThat(details.host().orElseThrow().memory().usedBytes()).isPositive();
    assertThat(details.host().orElseThrow().disks()).map(NodeDetails.Space::name).contains("/");
    assertThat(details.pods().orElseThrow())
        .containsExactly(
            new NodeDetails.NodePod("shop", "web", Optional.empty(), Optional.of(1L), 4));
    assertThat(details.errors()).singleElement().asString().contains("connection refused");
  }

  @Test
  void withoutTheHostAnyMasterIsEnough() throws Exception {
    NodeDetails details = inspect(REFUSED, "m3");
    assertThat(details.kubernetes().orElseThrow().isCordoned()).isTrue();
    assertThat(details.pods().orElseThrow())
        .containsExactly(
            new NodeDetails.NodePod(
                "shop", "web", Optional.of("CrashLoopBackOff"), Optional.empty(), 2));
  }

  @Test
  void withoutTheApiAndContainerdThePodsAreUnknown() throws Exception {
    NodeDetails details = inspect(run("echo 'exit 1' >> /usr/local/bin/crictl\n"), "none");
    assertThat(details.host()).isPresent();
    assertThat(details.pods()).isNotPresent();
    assertThat(details.errors()).hasSize(2);
  }
}
