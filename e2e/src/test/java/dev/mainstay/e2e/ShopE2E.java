package dev.mainstay.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.providers.StandIn;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The life of the example shop, from an empty account, while a customer keeps ordering. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("NullAway.Init") // the first test sets the customer
final class ShopE2E {
  private static final String OLD_PATCH = "1.36.3";
  private static final String CLASSIC = "classic.example.test";
  private static final String WRONG = "wrong.example.test";
  private static final String BALANCER = Shop.BALANCER;
  private static final String SECRET = "tls-" + Customer.DOMAIN;

  private Shop shop;
  private Cluster cluster;
  private Customer customer;

  @BeforeAll
  void prepare(@TempDir Path scratch) throws IOException {
    DefaultBundle.of(OLD_PATCH);
    shop = new Shop(scratch);
    cluster = shop.cluster;
  }

  @AfterAll
  void delete() {
    if (customer != null) {
      customer.close();
    }
    shop.close();
  }

  @Test
  @Order(1)
  void anEmptyAccountGetsASiteWithACertificateDespiteAWrongDomain() throws Exception {
    shop.edit("kubernetes: " + DefaultBundle.VERSION, "kubernetes: " + OLD_PATCH);
    shop.edit("domains: [", "domains: [" + WRONG + ", " + CLASSIC + ", ");
    shop.edit("every: 4h", "every: 5m");
    shop.edit(
        "masters: 3",
        "masters: {m: {count: 3, pool: control}}\npools: {control: {machine: {type: small}}}");
    Program.Result created = cluster.succeeds("apply", "--yes");
    String address = shop.address(BALANCER);
    assertThat(created.toString())
        .contains("0.00 EUR before, 39.00 EUR after", Customer.DOMAIN + "  A  " + address);
    shop.awaitProblems("dns-record-missing " + Customer.DOMAIN);

    shop.setRecord(WRONG, shop.address("services"));
    shop.setRecord(CLASSIC, address);
    shop.setRecord(Customer.DOMAIN, address);
    shop.kubectl("-n shop create ingress classic --rule '" + CLASSIC + "/*=shop:80'");
    shop.awaitRedundancy(Duration.ofMinutes(6));
    createOldCertificate("old", Customer.DOMAIN);
    customer = new Customer(address, shop.file("pebble-root.pem"), shop.file("old.pem"));
    for (String domain : List.of(Customer.DOMAIN, CLASSIC)) {
      awaitPage(customer, domain);
    }
    shop.awaitProblems(
        "dns-record-wrong " + WRONG + " resolves to " + shop.address("services"),
        "https-certificate-failing " + WRONG + " .*does not respond on port 80");
    shop.edit(WRONG + ", ", "");
    cluster.succeeds("apply", "--yes", "--accept-loss", "addons.ingress.https");
    cluster.applyChangesNothing();
    assertThat(shop.problems())
        .noneMatch(problem -> problem.matches("(dns|https|ingress|load|routes?)-.*"));
    for (String domain : List.of(Customer.DOMAIN, CLASSIC)) {
      assertThat(plainRequest(address, "POST /orders HTTP/1.0\r\nHost: " + domain + "\r\n\r\n"))
          .contains(" 308 ", "Location: https://" + domain + "/orders");
    }
    assertThat(shop.kubectl("get secrets,configmaps -A -o yaml"))
        .doesNotContain(
            "sesame", Base64.getEncoder().encodeToString(StandIn.TOKEN.getBytes(UTF_8)));
  }

  private static void awaitPage(Customer client, String domain) {
    await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptions()
        .untilAsserted(
            () -> assertThat(client.send(domain, "GET /", "").body()).contains("<title>Shop"));
  }

  @Test
  @Order(2)
  void theShopSeesTheAddressOfTheClientWhichCannotForgeIt() throws IOException {
    shop.kubectl("-n shop create ingress plain --rule 'plain.example.test/*=shop:80'");
    String greeting = "Hello, " + cluster.ownAddress() + ".";
    assertThat(customer.send(Customer.DOMAIN, "GET /", "X-Forwarded-For: 198.51.100.7\r\n").body())
        .contains(greeting);
    // A header from anyone but the load balancer is ignored, and one behind its own is no request.
    await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(
            () -> assertThat(plainRequestWithProxyHeader(shop.address("w1"))).contains(greeting));
    assertThat(plainRequestWithProxyHeader(shop.address(BALANCER))).startsWith("HTTP/1.1 400");
  }

  private static String plainRequestWithProxyHeader(String address) throws IOException {
    return plainRequest(
        address,
        "PROXY TCP4 198.51.100.7 %s 1234 80\r\nGET / HTTP/1.0\r\nHost: plain.example.test\r\n\r\n"
            .formatted(address));
  }

  private static String plainRequest(String address, String request) throws IOException {
    try (Socket socket = new Socket(InetAddress.ofLiteral(address), 80)) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  /** Uses the objects that cert-manager creates. */
  @Test
  @Order(3)
  void aWildcardFromAnotherIssuerServesOnlyTheOtherNames() throws Exception {
    X509Certificate own = served();
    createOldCertificate("wildcard", "*.example.test");
    shop.apply(
        "{apiVersion: v1, kind: Secret, metadata: {name: wildcard, namespace: shop}, type: kubernetes.io/tls, data: %s}"
            .formatted(secretData("wildcard")));
    shop.kubectl("-n shop create ingress other --rule 'other.example.test/*=shop:80,tls=wildcard'");
    try (Customer other = new Customer(shop.address(BALANCER), shop.file("wildcard.pem"))) {
      awaitPage(other, "other.example.test");
    }
    assertThat(served()).isEqualTo(own);
  }

  /** Writes {@code NAME.pem} and {@code NAME.key}. The certificate has only a day left. */
  private void createOldCertificate(String name, String domain) {
    Program.local(
        "bash",
        "-ec",
        """
        cd "$0"
        "$1/bin/keytool" -genkeypair -keyalg EC -dname "CN=$2" -ext "san=dns:$3" -startdate -89d -validity 90 -keystore "$2.p12" -storepass secret
        openssl pkcs12 -in "$2.p12" -passin pass:secret -nokeys | openssl x509 > "$2.pem"
        openssl pkcs12 -in "$2.p12" -passin pass:secret -nocerts -nodes | openssl pkey > "$2.key"
        """,
        shop.file("").toString(),
        System.getProperty("java.home"),
        name,
        domain);
  }

  private X509Certificate served() throws IOException {
    return customer.send(Customer.DOMAIN, "GET /", "").certificate();
  }

  @Test
  @Order(4)
  void aCertificateIsRenewedWithoutAFailedRequestAndAFailureHasItsCause() throws Exception {
    X509Certificate first = served();
    customer.start();
    cluster.on(
        "services",
        "nft add table inet off; nft add chain inet off input '{ type filter hook input priority 0;"
            + " }'; nft add rule inet off input tcp dport 14000 reject");
    shop.kubectl(
        "-n traefik patch secret %s -p '{\"data\": %s}'".formatted(SECRET, secretData("old")));
    shop.awaitProblems(
        "https-certificate-failing "
            + Customer.DOMAIN
            + " its certificate expires at .*connection refused");
    X509Certificate old = served();
    assertThat(old.getSubjectX500Principal().getName()).isEqualTo("CN=old");

    cluster.on("services", "nft delete table inet off");
    // This ends the wait of 15 minutes.
    shop.kubectl("-n traefik delete configmap acme-state");
    await()
        .atMost(Duration.ofMinutes(4))
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> !Set.of(first, old).contains(served()));
    Customer.Report report = report("renewal");
    assertThat(report.pages().failed()).isEmpty();
    assertThat(report.orders().failed()).isEmpty();
  }

  private String secretData(String name) throws IOException {
    return "{\"tls.crt\": \"%s\", \"tls.key\": \"%s\"}"
        .formatted(base64(name + ".pem"), base64(name + ".key"));
  }

  private String base64(String file) throws IOException {
    return Base64.getEncoder().encodeToString(Files.readAllBytes(shop.file(file)));
  }

  /** Prints the gaps, and checks that no acknowledged order is lost. */
  private Customer.Report report(String event) {
    Customer.Report report = customer.report();
    System.out.println(
        "e2e: " + event + ": pages: " + report.pages() + "; orders: " + report.orders());
    Set<String> lost = new HashSet<>(customer.acknowledgedOrders());
    assertThat(lost).isNotEmpty();
    shop.storedOrders().forEach(lost::remove);
    assertThat(lost).as("lost orders").isEmpty();
    return report;
  }

  @Test
  @Order(5)
  void largerWorkersFailRequestsOnlyInASwitchover() throws IOException {
    String address = shop.address(BALANCER);
    applyUnderLoad("larger workers", "type: small, locations", "type: large, locations");
    assertThat(shop.nodes("[mw]")).containsExactly("m1", "m2", "m3", "w4", "w5", "w6");
    assertThat(shop.address(BALANCER)).isEqualTo(address);
  }

  /** A fourth master needs more than two cores. */
  @Test
  @Order(6)
  @Tag("long")
  void largerMastersFailRequestsOnlyInASwitchover() throws IOException {
    applyUnderLoad("larger masters", "type: small", "type: large");
    assertThat(shop.nodes("m")).containsExactly("m4", "m5", "m6");
  }

  @Test
  @Order(7)
  void aPatchReleaseFailsRequestsOnlyInASwitchover() throws IOException {
    applyUnderLoad(
        "patch release", "kubernetes: " + OLD_PATCH, "kubernetes: " + DefaultBundle.VERSION);
    assertThat(shop.kubectl("get nodes --no-headers").lines())
        .hasSize(6)
        .allMatch(line -> line.endsWith("v" + DefaultBundle.VERSION));
  }

  /** Each switchover begins a new timeline. */
  private void applyUnderLoad(String event, String from, String to) throws IOException {
    int timeline = Integer.parseInt(shop.database("timelineID"));
    shop.edit(from, to);
    Program.Result applied =
        cluster.program.start(cluster.with("apply", "--yes", "-v")).await(Duration.ofMinutes(40));
    System.out.println(applied);
    assertThat(applied.exit()).as(applied.toString()).isZero();
    shop.awaitRedundancy(Duration.ofMinutes(3));
    Customer.Report report = report(event + " in " + applied.elapsed().toSeconds() + " s");
    assertThat(report.pages().failed()).isEmpty();
    assertThat(report.orders().outages())
        .hasSizeLessThanOrEqualTo(Integer.parseInt(shop.database("timelineID")) - timeline);
  }

  @Test
  @Order(8)
  void theWorkerOfThePrimaryAndThenAMasterLosePowerWithNobodyPresent() throws IOException {
    Program.Running autopilot = cluster.program.start(cluster.with("autopilot", "-v"));
    try {
      String worker = shop.primaryNode();
      Instant lost = shop.powerOff(worker);
      await()
          .atMost(Duration.ofMinutes(1))
          .pollInterval(Duration.ofMillis(300))
          .until(() -> shop.machines.health(worker).equals("unhealthy"));
      Duration detection = Duration.between(lost, Instant.now());
      System.out.println("e2e: the load balancer has detected the loss after " + detection);
      recovers(autopilot, worker, lost, detection);

      String master = cluster.status().at("/etcd/leader").asString();
      recovers(autopilot, master, shop.powerOff(master), detection);
    } finally {
      System.out.println(log(autopilot));
      autopilot.kill();
    }
  }

  private void recovers(Program.Running autopilot, String node, Instant lost, Duration detection) {
    Pattern replaced =
        Pattern.compile(
            "(?s)replace " + node + " with the spare.*Autopilot has finished this action");
    await()
        .atMost(Duration.ofMinutes(10))
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> replaced.matcher(log(autopilot)).find());
    // The group may have grown for the evicted pods, and must shrink again.
    shop.awaitRedundancy(Duration.ofMinutes(8));
    Customer.Report report =
        report(
            "loss of %s at %s, redundant after %d s"
                .formatted(node, lost, Duration.between(lost, Instant.now()).toSeconds()));
    assertThat(report.pages().failed())
        .allMatch(page -> page.sent().isBefore(lost.plus(detection).plusSeconds(5)));
  }

  private static String log(Program.Running autopilot) {
    return Program.local("cat", autopilot.out().toString(), autopilot.err().toString());
  }

  @Test
  @Order(9)
  void aDestroyedClusterGetsItsOrdersAndItsKeysFromTheBucket() throws Exception {
    X509Certificate certificate = served();
    String readAccount = "-n traefik get secret acme-account -o jsonpath={.data.key}";
    String account = shop.kubectl(readAccount);

    Set<String> beforeBackup = customer.acknowledgedOrders();
    cluster.succeeds("destroy", "--yes");
    customer.close();
    assertThat(shop.account.contents()).isEmpty();

    cluster.succeeds("rebuild", "--identity", shop.file("backup.key").toString(), "--yes");
    shop.setRecord(Customer.DOMAIN, shop.address(BALANCER));
    customer = new Customer(shop.address(BALANCER), shop.file("pebble-root.pem"));
    awaitPage(customer, Customer.DOMAIN);

    assertThat(new HashSet<>(shop.storedOrders()).containsAll(beforeBackup))
        .as("all orders of the backup")
        .isTrue();
    assertThat(served()).isEqualTo(certificate);
    assertThat(shop.kubectl(readAccount)).isNotEmpty().isEqualTo(account);
    shop.awaitRedundancy(Duration.ofMinutes(4));
    assertThat(customer.send(Customer.DOMAIN, "POST /orders?item=tea", "").status()).isEqualTo(200);
    cluster.applyChangesNothing();
  }

  @Test
  @Order(10)
  void theNodesServeTheSiteWithoutALoadBalancer() throws Exception {
    String worker = shop.nodes("w").getFirst();
    cluster.on(
        worker,
        "nft add table inet off; nft add chain inet off early '{ type filter hook prerouting"
            + " priority -300; }'; nft add rule inet off early tcp dport 10254 drop");
    shop.awaitProblems("ingress-target-unhealthy " + worker + " .*although Traefik is ready");
    cluster.on(worker, "nft delete table inet off");

    // DNS records never name the nodes of a scaled group.
    shop.edit("count: {min: 3, max: 6}", "count: 3");
    shop.edit("expose: provider", "expose: nodes");
    assertThat(cluster.succeeds("apply", "--yes", "-v").toString())
        .contains(
            "HTTP and HTTPS from everywhere",
            "remove " + shop.address(BALANCER),
            "  A  " + shop.address(worker),
            "load-balancer-unused");
    for (String node : shop.nodes("w")) {
      try (Customer direct = new Customer(shop.address(node), shop.file("pebble-root.pem"))) {
        awaitPage(direct, Customer.DOMAIN);
        assertThat(direct.send(Customer.DOMAIN, "GET /", "").body())
            .contains("Hello, " + cluster.ownAddress() + ".");
      }
    }
    shop.awaitProblems("dns-record-wrong " + Customer.DOMAIN);
    assertThat(cluster.mainstay("plan", "--replace", worker).toString())
        .contains("public-addresses-change", "remove " + shop.address(worker));
    cluster.succeeds("destroy", "--yes", "--no-backup", "--abandon-volumes");
    assertThat(shop.account.contents()).isEmpty();
    assertThat(cluster.playground.hosts()).hasSize(1);
  }
}
