package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.mainstay.model.Address;
import dev.mainstay.model.NodeName;
import dev.mainstay.playground.IpFamilies;
import dev.mainstay.playground.PlaygroundProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import tools.jackson.databind.JsonNode;

/** The virtual IP of an IPv6 cluster, from its creation to its reset. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class VirtualIpE2E {
  private static final Cluster CLUSTER = new Cluster("vip", Program.here());
  private static final String NEWER = "1.37.2";

  @BeforeAll
  static void createHosts() {
    DefaultBundle.of(NEWER);
    CLUSTER.down();
    CLUSTER.playground.up(
        PreparedHost.SPEC.withWorkers(1).withFamilies(IpFamilies.IPV6), PlaygroundProgress.SILENT);
  }

  @AfterAll
  static void removeHosts() {
    CLUSTER.down();
  }

  /** The address in the subnet of the hosts that ends with {@code last}. */
  private static String inSubnet(int last) {
    return CLUSTER
        .on("w1", "ip -6 -o route show default")
        .replaceFirst("(?s).* via (\\S+):1 .*", "$1:" + last);
  }

  private static NewConnections client(int last) {
    return new NewConnections(CLUSTER, "[" + inSubnet(last) + "]:6443");
  }

  private static String holder() {
    JsonNode address = CLUSTER.isHealthy(Duration.ofMinutes(3)).at("/addresses/0");
    assertThat(address.path("responds").asBoolean()).as(address.toString()).isTrue();
    return address.at("/holders/0").asString();
  }

  private static void removeFromFile(String masters) throws IOException {
    Path file = CLUSTER.playground.clusterFile();
    Files.writeString(
        file, Files.readString(file).replaceAll("(?m)^  (" + masters + "): .*\n", ""));
  }

  @Test
  @Order(1)
  void theOnlyMasterKeepsTheAddressWhileOthersJoin() throws IOException {
    CLUSTER.set("virtualIP", "\"" + inSubnet(10) + "\"");
    Path file = CLUSTER.playground.clusterFile();
    String complete = Files.readString(file);
    removeFromFile("m1|m2");
    CLUSTER.applyTwice();
    assertThat(holder()).isEqualTo("m3");
    Files.writeString(file, complete);
    CLUSTER.applyTwice();
    assertThat(holder()).isEqualTo("m3");
    for (String master : List.of("m1", "m2")) {
      assertThat(CLUSTER.on(master, "journalctl -u mainstay-virtual-ip"))
          .contains("BACKUP STATE")
          .doesNotContain("MASTER STATE");
    }
    assertThat(
            CLUSTER.kubectl("get nodes,endpointslices -o yaml")
                + CLUSTER.on("m3", "ip route get " + inSubnet(1)))
        .doesNotContain(inSubnet(10));
  }

  @Test
  @Order(2)
  void noNewConnectionFailsDuringAnUpgrade() throws IOException {
    CLUSTER.set("kubernetes", NEWER);
    CLUSTER.succeeds("apply", "--yes", "--only", "hosts/deliver");
    try (NewConnections client = client(10)) {
      CLUSTER.succeeds("apply", "--yes");
      assertThat(client.failures()).isEmpty();
    }
    CLUSTER.applyChangesNothing();
    assertThat(CLUSTER.on("m3", "journalctl -u mainstay-virtual-ip"))
        .contains("over to another master");
  }

  @Test
  @Order(3)
  void anotherMasterTakesOverAfterAPowerLossAndKeepsTheAddress() {
    NodeName lost = new NodeName(holder());
    try (NewConnections client = client(10)) {
      // without the cut, the kernel that the hosts share would close the connections
      CLUSTER.playground.cut(lost);
      CLUSTER.playground.stop(lost);
      // This waits for an answer from another master. bench/virtual-ip measures the gap.
      Duration gap = client.longestGap();
      System.out.println("e2e: longest gap " + gap);
    }
    CLUSTER.playground.heal(lost);
    CLUSTER.playground.start(lost);
    assertThat(holder()).isNotEqualTo(lost.value());
  }

  @Test
  @Order(4)
  void theAddressChanges() throws IOException {
    CLUSTER.set("virtualIP", "\"" + inSubnet(9) + "\"");
    CLUSTER.applyTwice();
    assertThat(CLUSTER.on(holder(), "ip address")).contains(inSubnet(9) + "/128");
    for (String master : SharedCluster.MASTERS) {
      assertThat(CLUSTER.on(master, "ip address")).doesNotContain(inSubnet(10));
    }
  }

  @Test
  @Order(5)
  void theHolderReleasesTheAddressWhenItMovesAndBeforeItReboots() {
    String moving = holder();
    String address =
        CLUSTER.playground.host(new NodeName(moving)).address().value().replaceFirst("\\d+$", "77");
    CLUSTER.playground.move(Map.of(new NodeName(moving), new Address(address)), true);
    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(
            () -> assertThat(CLUSTER.on(moving, "ip address")).doesNotContain(inSubnet(9) + "/"));
    CLUSTER.applyTwice();

    String rebooting = holder();
    try (NewConnections client = client(9)) {
      CLUSTER.succeeds("apply", "--yes", "--reboot", rebooting);
      assertThat(client.failures()).isEmpty();
    }
  }

  @Test
  @Order(6)
  void aMasterHandsTheAddressOverBeforeItIsRemoved() throws IOException {
    String leaving = holder();
    removeFromFile(leaving);
    try (NewConnections client = client(9)) {
      CLUSTER.succeeds("apply", "--yes", "--remove", leaving);
      assertThat(client.failures()).isEmpty();
    }
    CLUSTER.applyChangesNothing();
    assertThat(CLUSTER.on(leaving, "ip address; find /etc /usr/local"))
        .doesNotContain(inSubnet(9) + "/", "virtual-ip", "keepalived");
  }
}
