package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;

/** A web server on every node and a Service for all of them, to test the pod network. */
final class EchoPods implements AutoCloseable {
  private static final String PODS =
      """
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: echo}
      spec:
        selector: {matchLabels: {app: echo}}
        template:
          metadata: {labels: {app: echo}}
          spec:
            terminationGracePeriodSeconds: 0
            tolerations: [{operator: Exists}]
            containers:
            - name: echo
              image: @IMAGE@
              command: @WEB_SERVER@
      ---
      apiVersion: v1
      kind: Service
      metadata: {name: echo}
      spec:
        selector: {app: echo}
        ports: [{port: 8080}]
      """
          .replace("@WEB_SERVER@", DefaultBundle.WEB_SERVER);

  private final UnaryOperator<String> kubectl;

  /**
   * Starts them and waits until they run.
   *
   * @param kubectl runs kubectl in a shell with these arguments
   */
  EchoPods(UnaryOperator<String> kubectl) {
    this.kubectl = kubectl;
    run("apply -f - <<'EOF'\n" + PODS.replace("@IMAGE@", DefaultBundle.FLANNEL_IMAGE) + "EOF");
    run("rollout status daemonset/echo --timeout 5m");
  }

  private String run(String arguments) {
    return kubectl.apply(arguments);
  }

  /** Each reaches all {@code addresses} of them, and the Service by its name. */
  void reachEachOther(int addresses) {
    List<String> all =
        List.of(
            run("get pods -l app=echo -o jsonpath='{.items[*].status.podIPs[*].ip}'")
                .split(" ", -1));
    assertThat(all).hasSize(addresses);
    for (String pod : run("get pods -l app=echo -o name").lines().toList()) {
      reaches(pod, all);
      await()
          .pollDelay(Duration.ZERO)
          .atMost(Duration.ofSeconds(60))
          .untilAsserted(() -> reaches(pod, List.of("echo.default.svc.cluster.local")));
    }
  }

  private void reaches(String pod, List<String> targets) {
    StringBuilder command =
        new StringBuilder("exec " + pod + " -- /bin/busybox timeout 20 /bin/busybox wget -qO -");
    for (String target : targets) {
      command.append(
          " 'http://%s:8080/'".formatted(target.contains(":") ? "[" + target + "]" : target));
    }
    assertThat(run(command.toString())).isEqualTo("hello\n".repeat(targets.size()));
  }

  @Override
  public void close() {
    run("delete daemonset/echo service/echo --wait=false");
  }
}
