package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** A pod on every node. They keep fetching a marker from each other, in full-size packets. */
final class ChattyPods {

  static final String MARKER = "customer-card-4711";

  private static final String SERVICE =
      """
      apiVersion: v1
      kind: Service
      metadata: {name: chat}
      spec: {selector: {app: chat}, ipFamilyPolicy: PreferDualStack, ports: [{port: 8080}]}
      """;

  private final UnaryOperator<String> kubectl;

  /** Starts them, and waits until they talk. {@code kubectl} runs kubectl in a shell. */
  ChattyPods(UnaryOperator<String> kubectl) {
    this.kubectl = kubectl;
    run("apply -f - <<'EOF'\n" + SERVICE + "EOF");
    String targets =
        run("get service chat -o jsonpath='{.spec.clusterIPs[*]}'")
            .replaceAll("\\S*:\\S*", "'[$0]'");
    run(
        "apply -f - <<'EOF'\n"
            + """
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: chat}
            spec:
              selector: {matchLabels: {app: chat}}
              template:
                metadata: {labels: {app: chat}}
                spec:
                  terminationGracePeriodSeconds: 0
                  tolerations: [{operator: Exists}]
                  containers:
                  - name: chat
                    image: %s
                    command:
                    - /bin/busybox
                    - sh
                    - -c
                    - |
                      b=/bin/busybox
                      $b mkdir -p /tmp/www
                      $b yes %s | $b head -c 6000 > /tmp/www/index.html
                      $b httpd -p 8080 -h /tmp/www
                      while $b sleep 0.3; do
                        for target in %s; do
                          $b timeout 4 $b wget -qO- "http://$target:8080" | $b cmp -s - /tmp/www/index.html && echo ok || echo "failed $target"
                        done
                      done
            """
                .formatted(DefaultBundle.FLANNEL_IMAGE, MARKER, targets)
            + "EOF");
    run("rollout status daemonset/chat --timeout 5m");
  }

  private String run(String arguments) {
    return kubectl.apply(arguments);
  }

  /** Waits until each of {@code nodes} pods reaches all of them, in every IP family. */
  void awaitAllPairs(int nodes) {
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(() -> {
          List<String> pods = run("get pods -l app=chat -o name").lines().toList();
          assertThat(pods).hasSize(nodes);
          String targets =
              run("get pods -l app=chat -o jsonpath='{.items[*].status.podIPs[*].ip}'")
                  .replaceAll("\\S*:\\S*", "[$0]");
          for (String pod : pods) {
            run(
                "exec %s -- /bin/busybox sh -fc 'for target in %s; do /bin/busybox timeout 3 /bin/busybox wget -qO /dev/null http://$target:8080 || exit; done'"
                    .formatted(pod, targets));
          }
        });
  }

  /** Asserts that all pods talk, and whether a capture of their packets can read the marker. */
  void assertMarkerOnBridge(Cluster cluster, int nodes, boolean isReadable) throws IOException {
    try (Eavesdropper capture = new Eavesdropper(cluster)) {
      awaitAllPairs(nodes);
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> capture.largePackets(isReadable ? 8472 : 7447) > 20);
      assertThat(capture.hasSeen(MARKER)).isEqualTo(isReadable);
    }
  }

  /** The number of requests that have succeeded so far, and of those that have failed. */
  Map<Boolean, Long> requests() {
    return run("logs -l app=chat --tail=-1")
        .lines()
        .filter(line -> line.matches("ok|failed .*"))
        .collect(Collectors.partitioningBy("ok"::equals, Collectors.counting()));
  }

  /** Runs {@code change}, and asserts that requests continue and that none fails. */
  void noticeNothingOf(Runnable change) {
    // A request that is under way may still time out.
    awaitMoreRequests();
    long failures = requests().getOrDefault(false, 0L);
    change.run();
    awaitMoreRequests();
    assertThat(requests().get(false)).isEqualTo(failures);
  }

  private void awaitMoreRequests() {
    long before = requests().getOrDefault(true, 0L);
    long pods = run("get pods -l app=chat -o name").lines().count();
    await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> requests().getOrDefault(true, 0L) > before + 25 * pods);
  }
}
