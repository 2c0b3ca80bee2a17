package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Three instances of autopilot report to one webhook. */
final class AlertsE2E {
  private static final Cluster CLUSTER = new Cluster("alerts", Program.here());

  private final List<String> messages = new CopyOnWriteArrayList<>();
  private final List<Instant> heartbeats = new CopyOnWriteArrayList<>();
  private final List<Program.Running> instances = new ArrayList<>();
  private final HttpServer receiver =
      HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);

  AlertsE2E() throws IOException {
    receiver.createContext(
        "/",
        exchange -> {
          if (exchange.getRequestURI().getPath().equals("/beat-sesame")) {
            heartbeats.add(Instant.now());
          } else {
            String text =
                JsonMapper.shared().readTree(exchange.getRequestBody()).path("text").asString();
            System.out.println("e2e: alert at " + Instant.now() + ": " + text);
            messages.add(text);
          }
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    receiver.start();
  }

  @AfterEach
  void stop() {
    for (Program.Running instance : instances) {
      System.out.println(Program.local("cat", instance.err().toString()));
      instance.kill();
    }
    receiver.stop(0);
    CLUSTER.down();
  }

  @Test
  void eachProblemAndItsEndArriveOnceAlthoughTheReporterAndAMasterDie() throws IOException {
    CLUSTER.down();
    CLUSTER.playground.up(PreparedHost.SPEC.withWorkers(0), PlaygroundProgress.SILENT);
    String url = "http://127.0.0.1:" + receiver.getAddress().getPort();
    CLUSTER.set(
        "autopilot",
        "{alerts: {webhook: '%1$s/hook-sesame', heartbeat: '%1$s/beat-sesame'}}".formatted(url));
    CLUSTER.applyTwice();
    assertThat(CLUSTER.status().toString()).contains("alerts-not-sent");

    CLUSTER.kubectl("create deployment homeless --image example.com/none --replicas 2");
    Program process = new Program(Map.of());
    instances.add(process.start(CLUSTER.with("autopilot")));
    until(() -> !CLUSTER.status().toString().contains("alerts-not-sent"));
    instances.add(process.start(CLUSTER.with("autopilot")));
    instances.add(process.start(CLUSTER.with("autopilot")));
    until(() -> !heartbeats.isEmpty());

    // A backup cannot create its directory.
    CLUSTER.on(
        "m2",
        "rm -rf /var/lib/mainstay/etcd-backups; touch /var/lib/mainstay/etcd-backups; ! systemctl"
            + " start mainstay-etcd-backup.service");
    awaitMessage("New", "m2: .*scheduled-backup-failing");

    // The cluster has no worker.
    awaitMessage("New", "default/homeless: has 2 pods without a node: 0/3 nodes.*taint");
    instances.removeFirst().kill();
    CLUSTER.playground.stop(new NodeName("m3"));
    awaitMessage("New", "error: m3");
    int beats = heartbeats.size();
    CLUSTER.on(
        "m2", "rm /var/lib/mainstay/etcd-backups; systemctl restart mainstay-etcd-backup.service");
    awaitMessage("ended", "m2: .*scheduled-backup-failing");
    assertThat(heartbeats).as("the heartbeats of a degraded cluster").hasSize(beats);

    CLUSTER.playground.start(new NodeName("m3"));
    awaitMessage("ended", "error: m3");
    until(() -> heartbeats.size() > beats);
    for (String heading : List.of("New", "ended")) {
      assertThat(lines(heading)).doesNotHaveDuplicates();
    }
    assertThat(
            CLUSTER.kubectl("-n kube-system get configmap mainstay -o yaml")
                + CLUSTER.on("m1", "cat /var/lib/mainstay/autopilot/*.json"))
        .contains("alerts")
        .doesNotContain("sesame");
  }

  private List<String> lines(String heading) {
    return messages.stream()
        .filter(message -> message.lines().findFirst().orElseThrow().contains(heading))
        .flatMap(message -> message.lines().skip(1))
        .toList();
  }

  private void awaitMessage(String heading, String line) {
    Instant start = Instant.now();
    until(() -> lines(heading).stream().anyMatch(Pattern.compile(line).asPredicate()));
    System.out.println("e2e: it arrived after " + Duration.between(start, Instant.now()));
  }

  private static void until(Callable<Boolean> condition) {
    await().atMost(Duration.ofMinutes(5)).pollInterval(Duration.ofSeconds(1)).until(condition);
  }
}
