package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.providers.HetznerStandIn;
import dev.mainstay.e2e.providers.StandIn;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.HostState;
import dev.mainstay.playground.PlaygroundHome;
import dev.mainstay.playground.PlaygroundProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The example {@code examples/shop} on its playground, with a stand-in for Hetzner. */
final class Shop implements AutoCloseable {
  static final String BALANCER = "load-balancer";

  final Cluster cluster = new Cluster("shop", Program.here());
  final PlaygroundMachines machines =
      new PlaygroundMachines(
          cluster, new PlaygroundProvider(PlaygroundHome.ofUser(System.getenv()), "shop"));
  final HetznerStandIn account;

  /** Prepares it as the tutorial does, and creates no server. */
  Shop(Path scratch) throws IOException {
    cluster.down();
    Program.Result up =
        new Program(
                Map.of("MAINSTAY", Program.script(scratch.resolve("mainstay")).toString()),
                _ -> List.of("bash"))
            .start("../examples/shop/playground/up.sh")
            .await(Duration.ofMinutes(30));
    assertThat(up.exit()).as(up.toString()).isZero();
    account = new HetznerStandIn(machines);
    edit(
        "command: provider",
        "hetzner: {url: '%s', token: '%s', network: %s}"
            .formatted(
                account.url(), StandIn.TOKEN, address("services").replaceFirst("\\d+$", "0/24")));
  }

  Path file(String name) {
    return cluster.playground.clusterFile().resolveSibling(name);
  }

  void edit(String from, String to) throws IOException {
    String text = Files.readString(file("cluster.yaml"));
    assertThat(text).contains(from);
    Files.writeString(file("cluster.yaml"), text.replace(from, to));
  }

  String address(String host) {
    return cluster.playground.host(new NodeName(host)).address().value();
  }

  void setRecord(String domain, String address) {
    Program.local(file("set-record").toString(), domain, address);
  }

  /** The running hosts of the group {@code m} or {@code w}. */
  List<String> nodes(String group) {
    return cluster.playground.hosts().stream()
        .filter(host -> host.state() != HostState.STOPPED)
        .map(host -> host.name().value())
        .filter(name -> name.matches(group + "\\d+"))
        .toList();
  }

  String kubectl(String arguments) {
    return cluster.kubectlOn(nodes("m").getFirst(), arguments).strip();
  }

  void apply(String manifests) {
    kubectl("apply -f - << 'EOF'\n" + manifests + "\nEOF");
  }

  /** A field of the database's status. */
  String database(String field) {
    return kubectl(
        "-n shop get clusters.postgresql.cnpg.io db -o jsonpath='{.status." + field + "}'");
  }

  String primaryNode() {
    return nodeOf("-n shop get pod " + database("currentPrimary"));
  }

  String operatorNode() {
    return nodeOf(
        "-n cnpg-system get pods --field-selector status.phase=Running --sort-by"
            + " .metadata.creationTimestamp");
  }

  /** The node of the last pod that {@code query} lists. */
  private String nodeOf(String query) {
    return kubectl(query + " -o custom-columns=:.spec.nodeName")
        .lines()
        .toList()
        .getLast()
        .replaceFirst("[.].*", "");
  }

  /** Returns when it was lost. */
  Instant powerOff(String node) {
    // The host is gone for the others before its processes have ended.
    cluster.playground.cut(new NodeName(node));
    Instant lost = Instant.now();
    cluster.playground.stop(new NodeName(node));
    return lost;
  }

  List<String> storedOrders() {
    return kubectl(
            "-n shop exec -c postgres "
                + database("currentPrimary")
                + " -- psql -Atc 'SELECT id FROM orders' app")
        .lines()
        .toList();
  }

  /** Waits for three of everything, as the cluster and the load balancer see it. */
  void awaitRedundancy(Duration limit) {
    await()
        .atMost(limit)
        .pollInterval(Duration.ofSeconds(5))
        .untilAsserted(() -> {
          assertThat(nodes("m")).hasSize(3);
          assertThat(nodes("w"))
              .hasSize(3)
              .allMatch(node -> machines.health(node).equals("healthy"));
          assertThat(database("readyInstances")).as("ready instances").isEqualTo("3");
          assertThat(kubectl("-n shop get deployment shop -o jsonpath={.status.readyReplicas}"))
              .isEqualTo("3");
          assertThat(
                  kubectl("-n shop get pods -l app=shop -o jsonpath={..nodeName}").split(" ", -1))
              .doesNotHaveDuplicates();
          assertThat(cluster.status().at("/etcd/healthy").asInt())
              .as("healthy etcd members")
              .isEqualTo(3);
        });
  }

  /** Each problem in the status as {@code CODE WHERE WHAT}. */
  List<String> problems() {
    return Cluster.problems(cluster.status()).stream()
        .map(problem ->
            Stream.of("code", "where", "what")
                .map(key -> problem.path(key).asString(""))
                .collect(Collectors.joining(" ")))
        .toList();
  }

  /** Waits until each of the {@code patterns} matches the start of a problem. */
  void awaitProblems(String... patterns) {
    await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(5))
        .untilAsserted(() -> {
          List<String> problems = problems();
          for (String pattern : patterns) {
            assertThat(problems).as(pattern).anyMatch(problem -> problem.matches(pattern + ".*"));
          }
        });
  }

  @Override
  public void close() {
    account.close();
    cluster.down();
  }
}
