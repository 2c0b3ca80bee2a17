package dev.mainstay.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.e2e.Program.Result;
import dev.mainstay.model.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A running cluster gets a virtual IP and an external endpoint, and loses them again. */
@Order(SharedCluster.ORDER + 5)
@ExtendWith(SharedCluster.class)
final class ApiAddressE2E {
  private static final Cluster CLUSTER = SharedCluster.CLUSTER;

  private static String address(String host) {
    return CLUSTER.playground.host(new NodeName(host)).address().value();
  }

  /** The address in the subnet of the hosts that ends with {@code last}. */
  private static String inSubnet(int last) {
    return address("m1").replaceFirst("\\d+$", String.valueOf(last));
  }

  private static String virtual() {
    return inSubnet(10);
  }

  private static String external() {
    return address("w1") + ":6443";
  }

  private static String holder() {
    return CLUSTER.isHealthy(Duration.ofMinutes(2)).at("/addresses/1/holders/0").asString();
  }

  private static void addBothAddresses() throws IOException {
    CLUSTER.set("virtualIP", virtual());
    CLUSTER.set("externalEndpoint", external());
    CLUSTER.applyTwice();
  }

  @AfterEach
  void nothingIsLeftAfterTheKeysAreRemoved() throws IOException {
    CLUSTER.tryOn("w1", "systemctl stop load-balancer");
    CLUSTER.set("virtualIP", "");
    CLUSTER.set("externalEndpoint", "");
    CLUSTER.applyTwice();
    for (String master : SharedCluster.MASTERS) {
      assertThat(
              CLUSTER.on(
                  master,
                  "ip address; ls /etc/mainstay /etc/systemd/system/* /usr/local/lib/mainstay /run;"
                      + " nft list tables; systemctl list-units --all"))
          .doesNotContain(virtual() + "/", "virtual-ip", "virtual_ip", "keepalived");
    }
  }

  @Test
  void aUserReachesTheApiAtBothAddressesAndAnotherMasterTakesOver(@TempDir Path folder)
      throws IOException {
    // This machine has the first address of the subnet.
    checkRefuses(inSubnet(1), "virtual-ip-in-use");
    checkRefuses("192.0.2.10", "virtual-ip-outside-subnet");
    addBothAddresses();
    JsonNode withoutBalancer = CLUSTER.isHealthy();
    assertThat(withoutBalancer.path("problems").toString())
        .contains("api-address-unreachable", external());
    String first = withoutBalancer.at("/addresses/1/holders/0").asString();

    startDocumentedLoadBalancer();
    Path file = folder.resolve("alice.conf");
    CLUSTER.succeeds("kubeconfig", "--user", "alice", "--out", file.toString());
    Kubectl alice = new Kubectl(file);
    assertThat(alice.call("config", "view", "--minify")).contains("server: https://" + external());
    assertThat(alice.call("auth", "whoami")).contains("alice");

    assertThat(
            CLUSTER.on(
                first,
                "systemctl stop mainstay-virtual-ip; systemctl show -p Result mainstay-virtual-ip"))
        .isEqualTo("Result=success\n");
    assertThat(holder()).isNotEqualTo(first).isIn(SharedCluster.MASTERS);
    assertThat(alice.call("--context", "alice@shared-vip", "auth", "whoami")).contains("alice");
  }

  @Test
  @Tag("long")
  void bothAddressesSurviveTheRestartAndTheLossOfAMaster() throws IOException {
    addBothAddresses();
    startDocumentedLoadBalancer();
    String first = holder();
    try (NewConnections direct = new NewConnections(CLUSTER, virtual() + ":6443");
        NewConnections balanced = new NewConnections(CLUSTER, external())) {
      CLUSTER.on(first, "crictl stop -t 7 $(crictl ps -q --name '^kube-apiserver$')");
      assertThat(direct.failures()).isEmpty();
      assertThat(balanced.failures()).isEmpty();
    }
    String next = holder();
    assertThat(next).isNotEqualTo(first);

    // an election in etcd would add its own time
    CLUSTER.lead(first);
    JsonNode report =
        CLUSTER
            .succeeds("drill", "master-black-hole", next, "--for", "8s", "--yes", "-o", "json")
            .json();
    JsonNode measured = report.at("/rounds/0/virtualIP");
    System.out.println("e2e: " + measured);
    assertThat(measured.path("holder").asString()).isEqualTo(next);
    assertThat(measured.path("sent").asInt()).isGreaterThan(measured.path("failed").asInt());
    assertThat(measured.path("longestSilenceMs").asInt())
        .as("the address moved before the fault was reverted")
        .isStrictlyBetween(500, report.path("lastsMs").asInt());
  }

  private static void checkRefuses(String address, String code) throws IOException {
    CLUSTER.set("virtualIP", address);
    Result check = CLUSTER.look("check", "-o", "json");
    assertThat(check.exit()).as(check.toString()).isEqualTo(5);
    assertThat(check.out()).contains(code);
  }

  /** Runs HAProxy on w1 with the configuration from the manual. */
  private static void startDocumentedLoadBalancer() throws IOException {
    String configuration =
        Files.readString(Path.of("../docs/tasks/api-address.md"))
            .replaceFirst("(?s).*```haproxy\n(.*?)```.*", "$1");
    for (int i = 1; i <= SharedCluster.MASTERS.size(); i++) {
      configuration = configuration.replace("192.0.2.1" + i, address("m" + i));
    }
    CLUSTER.on(
        "w1",
        """
        cat > /run/load-balancer.cfg <<'END'
        %sEND
        systemd-run --collect --unit load-balancer -p Type=notify $(command -v haproxy) -Ws -f /run/load-balancer.cfg
        """
            .formatted(configuration));
  }
}
