package dev.mainstay.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Three masters run autopilot, and repair the cluster without a control machine. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class OnMastersE2E {
  private static final String INSTANCE = "/var/lib/mainstay/instance";
  private static final List<String> FIRST = List.of("m1", "m2", "m3");

  private static final List<String> REQUESTS = new CopyOnWriteArrayList<>();

  private static HttpServer receiver;
  private static RentedCluster rented;
  private static Cluster cluster;

  @BeforeAll
  static void create() throws Exception {
    rented = new RentedCluster("alone", "masters: 3\nworkers: {w: {count: 1}}");
    cluster = rented.cluster;
    String address = URI.create(rented.account.url().toString()).getHost();
    receiver =
        HttpServer.create(
            new InetSocketAddress(InetAddress.ofLiteral(address), 0),
            0,
            "/",
            exchange -> {
              REQUESTS.add(
                  exchange.getRequestURI()
                      + " "
                      + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
              exchange.sendResponseHeaders(204, -1);
              exchange.close();
            });
    receiver.start();
    cluster.set(
        "autopilot",
        "{runOn: masters, replace: {after: 30s}, alerts: {webhook: '%1$s/hook', heartbeat: '%1$s/beat'}}"
            .formatted("http://" + address + ":" + receiver.getAddress().getPort()));
    cluster.succeeds("apply", "--yes");
  }

  @AfterAll
  static void delete() {
    receiver.stop(0);
    rented.close();
  }

  @Test
  @Order(1)
  void anUpdateAndANewTokenReachAllMasters(@TempDir Path directory) throws IOException {
    assertThat(
            FIRST.stream()
                .map(master -> cluster.on(master, "sha256sum < " + INSTANCE + "/id_ed25519")))
        .doesNotHaveDuplicates();
    Path jar = directory.resolve("update.jar");
    new JarOutputStream(Files.newOutputStream(jar), new java.util.jar.Manifest()).close();
    Program newer =
        rented.program.under(
            "bash",
            "-c",
            "for word; do all+=(\"$word$next\"); next=; [ \"$word\" != -cp ] || next=:$0; done;"
                + " exec \"${all[@]}\"",
            jar.toString());
    rented.useToken("new-sesame");
    Program.Result update = newer.run(cluster.with("apply", "--yes"));
    assertThat(update.exit()).as(update.toString()).isZero();
    for (String master : FIRST) {
      assertThat(
              cluster.on(
                  master,
                  "cd "
                      + INSTANCE
                      + "; ls lib; cat config/files/*/token; systemctl is-active"
                      + " mainstay-autopilot"))
          .contains("update.jar", "new-sesame\nactive");
      assertThat(
              cluster
                  .on(
                      master,
                      "grep -rlF new-sesame /etc /var/lib/etcd /var/lib/mainstay --exclude-dir"
                          + " cache")
                  .lines())
          .singleElement()
          .asString()
          .startsWith(INSTANCE + "/config/");
    }
    String newest = INSTANCE + "/lib/mainstay-model-99.0.0.jar";
    cluster.on("m3", "touch " + newest);
    assertThat(cluster.mainstay("plan").toString())
        .contains("m3 has Mainstay 99.0.0")
        .doesNotContain("autopilot/install");
    cluster.on("m3", "rm " + newest);
  }

  @Test
  @Order(2)
  void aMasterThatIsCutOffOrdersNothing() {
    // The others would rightly replace it.
    List.of("m2", "m3").forEach(master -> cluster.on(master, "systemctl stop mainstay-autopilot"));
    assertThat(rented.status().toString()).contains("autopilot-not-running");
    int orders = rented.account.orders.size();
    String others =
        Stream.of("m2", "m3", "w1")
            .map(name -> cluster.playground.host(new NodeName(name)).address().value())
            .collect(Collectors.joining(" "));
    cluster.on("m1", "for address in " + others + "; do ip route add unreachable $address; done");
    Instant due = Instant.now().plusSeconds(60);
    rented.eventually(
        Duration.ofMinutes(3),
        () -> {
          assertThat(rented.log("m1")).contains("autopilot-logbook-unavailable");
          assertThat(Instant.now()).isAfter(due);
        });
    assertThat(rented.account.orders).hasSize(orders);
    cluster.on("m1", "for address in " + others + "; do ip route del unreachable $address; done");
    rented.eventually(
        Duration.ofMinutes(3),
        () -> assertThat(rented.status().path("state").asString()).isEqualTo("healthy"));
    List.of("m2", "m3").forEach(master -> cluster.on(master, "systemctl start mainstay-autopilot"));
  }

  @Test
  @Order(3)
  void theActingMasterLosesPowerDuringAReplacement() {
    rented.account.lose("w1");
    Function<String, Boolean> isActing =
        master ->
            cluster
                    .tryOn(
                        master,
                        "grep -qs '\"started\",\"step\":\"hosts/' "
                            + INSTANCE
                            + "/.mainstay/alone/runs/*/journal.jsonl")
                    .exit()
                == 0;
    rented.eventually(Duration.ofMinutes(6), () -> assertThat(FIRST).anyMatch(isActing::apply));
    String acting = FIRST.stream().filter(isActing::apply).findFirst().orElseThrow();
    cluster.playground.stop(new NodeName(acting));
    rented.account.lose(acting);

    List<String> masters =
        Stream.of("m1", "m2", "m3", "m4").filter(name -> !name.equals(acting)).toList();
    rented.eventually(
        Duration.ofMinutes(14),
        () -> {
          assertThat(rented.account.names()).contains("m4");
          assertThat(rented.log("m4")).contains("Autopilot is enabled");
        });
    rented.awaitIdle();
    rented.eventually(
        Duration.ofMinutes(3),
        () -> assertThat(rented.status().path("state").asString()).isEqualTo("healthy"));
    assertThat(rented.status().toString())
        .doesNotContain("autopilot-not-running", "autopilot-keys-differ");
    assertThat(rented.account.names()).hasSize(4).contains("w2");
    assertThat(
            cluster
                .on(
                    "w2",
                    "grep -o 'mainstay-autopilot@.*' /root/.ssh/authorized_keys | cut -d@ -f2")
                .lines())
        .containsExactlyInAnyOrderElementsOf(masters);
    assertThat(cluster.on("m4", "ls " + INSTANCE + "/lib")).contains("update.jar");
    assertThat(REQUESTS).anyMatch(request -> request.startsWith("/hook") && request.contains("w1"));
    REQUESTS.clear();
    rented.eventually(Duration.ofMinutes(4), () -> assertThat(REQUESTS).contains("/beat "));
  }
}
