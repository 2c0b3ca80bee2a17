package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.cluster.remote.Scripts;
import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The example shop and an application with plain files lose all their servers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // the first test sets the fields
final class RebuildE2E {
  private Shop shop;
  private Cluster cluster;
  private FilesApp files;
  private String fingerprint;
  private Set<String> orders = Set.of();
  private List<String> lines = List.of();

  @BeforeAll
  void prepare(@TempDir Path scratch) throws IOException {
    shop = new Shop(scratch);
    cluster = shop.cluster;
  }

  @AfterAll
  void delete() {
    shop.close();
  }

  private String[] rebuild(String... options) {
    return Stream.concat(
            Stream.of("rebuild", "--identity", shop.file("backup.key").toString()),
            Stream.of(options))
        .toArray(String[]::new);
  }

  @Test
  @Order(1)
  void aRunningClusterIsNotRebuiltButPassesTheCheck() throws Exception {
    Program.Result created = cluster.program.start(cluster.with("apply", "--yes")).await();
    assertThat(created.exit()).as(created.toString()).isZero();
    System.out.println(created);
    System.out.println("e2e: the first apply took " + created.elapsed());
    shop.setRecord(Customer.DOMAIN, shop.address(Shop.BALANCER));
    files = new FilesApp(cluster, "notes").create();
    fingerprint = files.fingerprint();
    shop.awaitRedundancy(Duration.ofMinutes(6));
    assertThat(shop.operatorNode()).startsWith("m");
    assertThat(cluster.on("m1", Scripts.script("nodes/drain/replicas")).lines())
        .as("what a drain knows about the database")
        .contains("desired shop/Cluster/db 3")
        .filteredOn(line -> line.startsWith("ready shop/Cluster/db "))
        .hasSize(3);
    order();
    cluster.on("m1", "/etc/mainstay/etcd-backup.sh");

    // The etcd backup now names another primary than the backups of the volumes.
    String standby = shop.database("currentPrimary").equals("db-2") ? "db-3" : "db-2";
    shop.kubectl(
        "-n shop patch clusters.postgresql.cnpg.io db --subresource status --type merge -p"
            + " '{\"status\": {\"targetPrimary\": \""
            + standby
            + "\"}}'");
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() ->
            shop.kubectl("-n shop get pvc -l cnpg.io/instanceRole=primary -o name")
                .endsWith("/" + standby));
    orderAndBackUp();

    Program.Result refused = cluster.mainstay(rebuild("--yes"));
    assertThat(refused.exit()).as(refused.toString()).isEqualTo(6);
    assertThat(refused.err()).contains("rebuild-cluster-running");
    assertThat(cluster.succeeds(rebuild("--check")).out())
        .contains(
            "of shop/" + standby,
            files.claim() + " gets the backup",
            "6 servers, for 39.00 EUR",
            "can be rebuilt");
    assertThat(cluster.status().path("problems").toString()).doesNotContain("rebuild");
  }

  private Customer customer() throws Exception {
    return new Customer(shop.address(Shop.BALANCER), shop.file("pebble-root.pem"));
  }

  private void order() throws Exception {
    try (Customer customer = customer()) {
      customer.start();
      await().atMost(Duration.ofMinutes(4)).until(() -> customer.acknowledgedOrders().size() > 10);
    }
  }

  private void orderAndBackUp() throws Exception {
    order();
    orders = Set.copyOf(shop.storedOrders());
    lines = files.run("cat log").lines().toList();
    cluster.succeeds("volumes", "backup");
  }

  @Test
  @Order(2)
  void theCheckFindsWrongCredentialsAndEachDamagedObject(@TempDir Path scratch) throws IOException {
    Program.local("age-keygen", "-o", scratch.resolve("other.key").toString());
    fails(
        cluster.mainstay(
            "rebuild", "--check", "--identity", scratch.resolve("other.key").toString()),
        "backup-decryption-failed");
    shop.edit("password: playground", "password: wrong");
    fails(cluster.mainstay(rebuild("--check")), "volume-backup-password-wrong");
    shop.edit("password: wrong", "password: playground");

    String repository = "/srv/s3/shop-volumes/" + files.claim();
    String pack =
        cluster.on("services", "ls -S $(find " + repository + "/data -type f) | head -n 1").strip();
    String index = cluster.on("services", "ls -t " + repository + "/index/* | head -n 1").strip();
    String flip = "printf damage | dd of=$object bs=1 seek=40 conv=notrunc";
    damage(pack, flip, files.claim());
    damage(pack, "rm $object", files.claim());
    damage(index, flip, files.claim());
    damage(
        cluster.on("services", "ls -t " + repository + "/snapshots/* | head -n 1").strip(),
        flip,
        files.claim());
    damage(
        cluster.on("services", "ls /srv/etcd/shop-etcd/*.age | tail -n 1").strip(),
        flip.replace("40", "4000"),
        "backup-damaged");
    cluster.succeeds(rebuild("--check"));
  }

  private void damage(String object, String how, String expected) {
    String restart =
        "; systemctl restart s3 s3-etcd; for port in 9000 9001; do until (: <"
            + " /dev/tcp/127.0.0.1/$port) 2> /dev/null; do sleep 0.1; done; done";
    cluster.on(
        "services", "set -e; object=" + object + "; cp -p $object /srv/intact; " + how + restart);
    Program.Result check = cluster.mainstay(rebuild("--check"));
    cluster.on("services", "mv /srv/intact " + object + restart);
    fails(check, expected);
  }

  private static void fails(Program.Result check, String expected) {
    assertThat(check.exit()).as(check.toString()).isEqualTo(11);
    assertThat(check.out().lines().filter(line -> !line.contains("gets the backup")))
        .as(check.toString())
        .anyMatch(line -> line.contains(expected));
  }

  /** Also removes what the control machine knows, as a fresh checkout does. */
  private void loseEverything() {
    shop.nodes("[mw]").parallelStream().forEach(shop.account::lose);
    shop.account.loseResources();
    forget();
  }

  private void forget() {
    Program.local("rm", "-rf", shop.file(".mainstay").toString());
  }

  @Test
  @Order(3)
  void oneCommandBringsEverythingBack() throws Exception {
    var _ = loseAndRebuild();
  }

  /** Returns the peak memory of the command, in MB. */
  private long loseAndRebuild() throws Exception {
    loseEverything();
    Program.Running running = cluster.program.start(cluster.with(rebuild("--yes")));
    Set<String> responses;
    long megabytes;
    try (PeakMemory memory = new PeakMemory(running.process())) {
      responses = watchOrders(running);
      megabytes = memory.megabytes();
    }
    Program.Result rebuilt = running.await();
    System.out.println(rebuilt);
    assertThat(rebuilt.exit()).as(rebuilt.toString()).isZero();
    System.out.println("e2e: the rebuild took " + rebuilt.elapsed() + " and " + megabytes + " MB");
    assertThat(rebuilt.err())
        .contains(
            "0.00 EUR before, 39.00 EUR after",
            "  etcd: ",
            Customer.DOMAIN + "  A  " + shop.address(Shop.BALANCER))
        .doesNotContain("outdated");
    assertThat(responses).containsExactly(orders.size() + " orders");
    hasEverything();
    return megabytes;
  }

  /** The successful responses, until the run has ended and the shop has responded. */
  private Set<String> watchOrders(Program.Running running) {
    Set<String> responses = ConcurrentHashMap.newKeySet();
    await()
        .atMost(Duration.ofMinutes(15))
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          try (Customer customer = customer()) {
            Customer.Response response = customer.send(Customer.DOMAIN, "GET /orders", "");
            if (response.status() == 200) {
              responses.add(response.body().strip());
            }
          } catch (IOException | RuntimeException _) {
            // The load balancer or the shop is not there yet.
          }
          return !running.process().isAlive()
              && (!responses.isEmpty() || running.process().exitValue() != 0);
        });
    return responses;
  }

  private void hasEverything() throws Exception {
    cluster.master = shop.nodes("m").getFirst();
    assertThat(shop.nodes("[mw]")).hasSize(6);
    assertThat(shop.storedOrders()).containsExactlyInAnyOrderElementsOf(orders);
    assertThat(files.fingerprint()).isEqualTo(fingerprint);
    assertThat(files.run("cat log").lines().limit(lines.size())).containsExactlyElementsOf(lines);
    for (String node : shop.nodes("w")) {
      assertThat(cluster.tryOn(node, "test -e /var/log/files-app/notes-starts").exit())
          .as("a start with an empty volume")
          .isEqualTo(1);
    }
    shop.setRecord(Customer.DOMAIN, shop.address(Shop.BALANCER));
    shop.awaitRedundancy(Duration.ofMinutes(5));
    cluster.isHealthy(Duration.ofMinutes(2));
    cluster.applyChangesNothing();
  }

  @Test
  @Order(4)
  void theSameCommandResumesAfterAKillInEachPhase() throws Exception {
    cluster.on(cluster.master, "/etc/mainstay/etcd-backup.sh");
    orderAndBackUp();
    loseEverything();
    killAt("/boot");
    killAt("hosts/images");
    killAt("masters/init");
    killAt("rebuild/nodes  started");
    forget();
    killAt("workers/join");
    killAt("rebuild/volumes: restoring the backup");
    assertThat(cluster.status().path("problems").toString()).contains("rebuild-unfinished");
    killAt("cluster/test-pods");
    Program.Running last = cluster.program.start(cluster.with(rebuild("--yes")));
    assertThat(watchOrders(last))
        .as(() -> last.await().toString())
        .containsExactly(orders.size() + " orders");
    Program.Result rebuilt = last.await();
    assertThat(rebuilt.exit()).as(rebuilt.toString()).isZero();
    assertThat(rebuilt.err()).contains(Customer.DOMAIN + "  A  " + shop.address(Shop.BALANCER));
    hasEverything();
  }

  /** Kills a rebuild as soon as its progress shows {@code text}. */
  private void killAt(String text) {
    Program.Running running = cluster.program.start(cluster.with(rebuild("--yes", "-v")));
    await()
        .atMost(Duration.ofMinutes(8))
        .pollInterval(Duration.ofMillis(200))
        .until(
            () -> Files.readString(running.err()).contains(text) || !running.process().isAlive());
    assertThat(running.process().isAlive()).as(() -> text + ": " + running.await()).isTrue();
    running.kill();
    System.out.println("e2e: killed the rebuild at " + text);
  }

  /** bench/shop has the figures that this prints. */
  @Test
  @Order(6)
  @Tag("long")
  void theMemoryOfTheControlMachineDoesNotGrowWithTheData() throws Exception {
    cluster.on(cluster.master, "/etc/mainstay/etcd-backup.sh");
    orderAndBackUp();
    // restic has a cache and buffers for its downloads, which small backups do not fill.
    long limit = memoryOfCheck() + 300;
    // All hosts share one disk, so this backup would delay the pause of the database.
    String digest = files.run("head -c 2G /dev/urandom | tee large | md5sum");
    cluster.succeeds("volumes", "backup", files.claim());
    assertThat(memoryOfCheck()).isLessThan(limit);
    assertThat(loseAndRebuild()).isLessThan(limit);
    assertThat(files.run("md5sum < large")).isEqualTo(digest);
  }

  private long memoryOfCheck() {
    Program.Running running = cluster.program.start(cluster.with(rebuild("--check")));
    try (PeakMemory memory = new PeakMemory(running.process())) {
      Program.Result check = running.await();
      assertThat(check.exit()).as(check.toString()).isZero();
      System.out.println(
          "e2e: the check took " + check.elapsed() + " and " + memory.megabytes() + " MB");
      return memory.megabytes();
    }
  }

  /** bench/shop has the gaps that this prints. */
  @Test
  @Order(5)
  @Tag("long")
  void noAcknowledgedOrderIsLostWhenTheServerOfThePrimaryOrOfTheOperatorLosesPower()
      throws Exception {
    try (Customer customer = customer()) {
      customer.start();
      for (int round = 0; round < 6; round++) {
        var _ = customer.report();
        String node = round < 3 ? shop.primaryNode() : shop.operatorNode();
        shop.powerOff(node);
        Customer.Report report = customer.report();
        System.out.println(
            "e2e: %s on %s: pages: %s; orders: %s"
                .formatted(
                    round < 3 ? "primary" : "operator", node, report.pages(), report.orders()));
        if (round >= 3) {
          await()
              .atMost(Duration.ofMinutes(2))
              .ignoreExceptions()
              .until(() -> !shop.operatorNode().equals(node));
        }
        cluster.playground.heal(new NodeName(node));
        cluster.playground.start(new NodeName(node));
        shop.awaitRedundancy(Duration.ofMinutes(5));
        Set<String> acknowledged = customer.acknowledgedOrders();
        assertThat(Set.copyOf(shop.storedOrders()).containsAll(acknowledged))
            .as("all acknowledged orders")
            .isTrue();
      }
    }
  }
}
