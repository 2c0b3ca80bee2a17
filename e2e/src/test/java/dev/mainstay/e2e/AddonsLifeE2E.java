package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * A web application on three masters and two workers, through failures and changes of the cluster.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class AddonsLifeE2E {
  private static final String NAME = "apps";
  private static final Cluster CLUSTER = new Cluster(NAME, Program.here());
  private static final WebApp WEB = new WebApp(CLUSTER);
  private static final Path FILE = CLUSTER.playground.clusterFile();
  private static final String TEXT = "stored";

  @BeforeAll
  static void createCluster() throws IOException {
    CLUSTER.down();
    DefaultBundle.of(UpgradeE2E.NEXT);
    Result up = CLUSTER.program.run("playground", "up", "--name", NAME, "--addons", "all");
    assertThat(up.exit()).as(up.toString()).isZero();
    WEB.provideFiles();
    edit(
        "(?m)^  ingress: .*\n",
        "$0  web: {chart: charts/web, images: [web.tar], values: {replicas: 2}}\n");
    CLUSTER.applyTwice();
    WEB.store(TEXT);
    WEB.serves(TEXT);
    WEB.isIsolated();
    WEB.isMeasured();
  }

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  private static void edit(String pattern, String replacement) throws IOException {
    String text = Files.readString(FILE);
    assertThat(text).containsPattern(pattern);
    Files.writeString(FILE, text.replaceFirst(pattern, replacement));
  }

  @Test
  @Order(1)
  void keepsServingThroughTheLossOfAMaster() throws Exception {
    Visitor visitor = new Visitor(WEB.address(), TEXT);
    CLUSTER.playground.stop(new NodeName("m3"));
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofSeconds(3))
        .ignoreExceptions()
        .untilAsserted(() -> assertThat(CLUSTER.kubectl("get nodes")).contains("NotReady"));
    assertThat(visitor.stop("a master is lost").failures()).isEmpty();
    CLUSTER.playground.start(new NodeName("m3"));
    CLUSTER.isHealthy(Duration.ofMinutes(3));
  }

  @Test
  @Order(2)
  void theIngressReturnsBeforeKubernetesNoticesTheLossOfItsNode() throws Exception {
    String node = CLUSTER.kubectl("get servicel2statuses -A -o jsonpath='{.items[0].status.node}'");
    NodeName host = new NodeName(node.substring(0, node.indexOf('.')));
    Visitor visitor = new Visitor(WEB.address(), TEXT);
    CLUSTER.playground.cut(host);
    try {
      WEB.serves(TEXT);
      assertThat(CLUSTER.kubectl("get node " + node)).doesNotContain("NotReady");
    } finally {
      visitor.stop("the node with the ingress address is lost");
      CLUSTER.playground.heal(host);
    }
    CLUSTER.kubectl("wait --for condition=Ready pods -l app=web --timeout 3m");
    CLUSTER.isHealthy(Duration.ofMinutes(3));
  }

  @Test
  @Order(3)
  void keepsServingThroughAnUpgrade() throws Exception {
    Visitor visitor = new Visitor(WEB.address(), TEXT);
    CLUSTER.set("kubernetes", UpgradeE2E.NEXT);
    CLUSTER.applyTwice();
    Visitor.Tally tally = visitor.stop("Kubernetes is upgraded");
    // A connection that is open while the address moves to another node is lost.
    assertThat(tally.failures()).hasSizeLessThanOrEqualTo(5);
    WEB.serves(TEXT);
    WEB.isMeasured();
  }

  @Test
  @Order(4)
  void returnsAfterAllNodesHaveMovedToAnotherSubnet() {
    String before = WEB.address();
    CLUSTER.moveAllHosts(address -> address.replaceFirst("^10\\.\\d+\\.\\d+", "10.66.39"));
    CLUSTER.applyTwice();
    await().atMost(Duration.ofMinutes(2)).until(() -> !WEB.address().equals(before));
    WEB.serves(TEXT);
    WEB.isIsolated();
    WEB.isMeasured();
  }

  @Test
  @Order(5)
  void warnsOfTheVolumesOnANodeThatIsRemovedOrReplaced() throws IOException {
    String warning = "this data is lost: the local volume default/data-web-";
    String file = Files.readString(FILE);
    edit("(?m)^  w2: .*\n", "");
    Result remove = CLUSTER.mainstay("plan", "--abandon-volumes");
    Files.writeString(FILE, file);
    assertThat(remove.out() + remove.err()).contains(warning, "spec.replicas: 2 -> 1");

    NodeName host = new NodeName("w1");
    CLUSTER.playground.remove(host);
    CLUSTER.playground.add(Role.WORKER, host, PreparedHost.OPTIONS);
    edit("(?m)^  w1: .*\n", "  " + CLUSTER.playground.line(host).strip() + "\n");
    Result replace = CLUSTER.mainstay("plan", "--replace", "w1", "--accept-new-host-keys");
    assertThat(replace.out() + replace.err()).contains(warning);
  }
}
