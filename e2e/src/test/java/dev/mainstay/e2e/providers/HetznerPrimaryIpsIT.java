package dev.mainstay.e2e.providers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.features.servers.OwnLoadBalancer;
import dev.mainstay.operations.servers.DestroyOperation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** The Primary IPs are in the location c, and the servers are in a and b. */
@Timeout(60)
final class HetznerPrimaryIpsIT {
  private static final String IPV4 = ", loadBalancerIPv4: site";
  private static final String IPV6 = ", loadBalancerIPv6: site-v6";
  private static final String CODE = "[primary-ip-unusable]";

  private final SimulatedHosts hosts = new SimulatedHosts();
  private final HetznerStandIn account;
  private final ObjectNode ipv4;
  private final ObjectNode ipv6;
  private final List<String> onlyPrimaryIps;
  @TempDir Path directory;

  HetznerPrimaryIpsIT() throws IOException {
    account = new HetznerStandIn(hosts);
    ipv4 = account.primaryIps.create("site", "203.0.113.7", "c");
    ipv6 = account.primaryIps.create("site-v6", "2001:db8::/64", "c");
    onlyPrimaryIps = account.contents();
  }

  @AfterEach
  void close() {
    account.close();
  }

  private ControlMachine user(String settings) throws IOException {
    return new ControlMachine(directory, hosts)
        .with(
            account.key(directory).replaceFirst("}$", settings + "}"),
            "type: small, locations: [a, b], image: debian-12",
            "masters: 1\nworkers: 1\naddons: {ingress: {expose: provider}}");
  }

  private static List<String> addresses(ControlMachine user) throws InterruptedException {
    return new OwnLoadBalancer(user.servers()).find().orElseThrow().addresses();
  }

  private void refusesToOrder(String settings, String why) throws Exception {
    assertThat(user(settings).create()).contains(why, CODE);
    assertThat(account.contents()).isEqualTo(onlyPrimaryIps);
  }

  @Test
  void theSiteKeepsItsAddressesWhenTheClusterIsDestroyedAndCreatedAgain() throws Exception {
    ControlMachine user = user(IPV4 + IPV6);
    for (int round = 0; round < 2; round++) {
      assertThat(user.creation().plan().plan().steps().getFirst().what()).contains("basic in c");
      assertThat(user.create()).isEmpty();
      assertThat(addresses(user)).containsExactly("2001:db8::1", "203.0.113.7");
      assertThat(user.creation().plan().plan().isEmpty()).isTrue();
      assertThat(new DestroyOperation(user.cluster()).plan().wording().success().toString())
          .contains("primary ip site, primary ip site-v6");
      assertThat(user.destroy()).isEmpty();
      assertThat(account.contents()).isEqualTo(onlyPrimaryIps);
    }
  }

  @Test
  void hetznerAllocatesTheAddressThatIsNotNamed() throws Exception {
    ControlMachine user = user(IPV6);
    assertThat(user.create()).isEmpty();
    assertThat(addresses(user)).hasSize(2).contains("2001:db8::1").doesNotContain("203.0.113.7");
  }

  @Test
  void anOfferAcceptsTheAddressesOfTheClustersOwnLoadBalancer() throws Exception {
    ControlMachine user = user(IPV4);
    assertThat(user.create()).isEmpty();
    OwnLoadBalancer balancer = new OwnLoadBalancer(user.servers());
    assertThat(balancer.offer().location()).isEqualTo("c");
    ipv4.put("auto_delete", true);
    assertThatThrownBy(balancer::offer).hasMessageContaining("would be deleted");
  }

  @Test
  void refusesAPrimaryIpThatIsMissingOrOfTheOtherType() throws Exception {
    refusesToOrder(", loadBalancerIPv4: shop", "no Primary IP shop");
    refusesToOrder(", loadBalancerIPv4: site-v6", "of the type ipv4");
  }

  @Test
  void refusesAPrimaryIpThatIsAssignedToSomethingElse() throws Exception {
    ipv4.put("assignee_type", "server").put("assignee_id", 7);
    refusesToOrder(IPV4, "is assigned to the server 7");
    ipv4.put("assignee_type", "load_balancer");
    refusesToOrder(IPV4, "is assigned to the load balancer 7");
  }

  @Test
  void refusesAPrimaryIpWithAutoDelete() throws Exception {
    ipv6.put("auto_delete", true);
    refusesToOrder(IPV4 + IPV6, "site-v6 (provider.hetzner.loadBalancerIPv6) would be deleted");
  }

  @Test
  void refusesTwoLocationsAndAnotherNetworkZone() throws Exception {
    ipv6.putObject("location").put("name", "a");
    refusesToOrder(IPV4 + IPV6, "are in c and a");
    account.distantLocations = Set.of("c");
    refusesToOrder(IPV4, "are in c, and the servers are in a, b");
  }

  @Test
  void warnsOfAPrimaryIpThatTheExistingLoadBalancerDoesNotHave() throws Exception {
    assertThat(user("").create()).isEmpty();
    ControlMachine user = user(IPV4);
    assertThat(user.creation().plan().warnings().toString())
        .contains("mainstay-demo does not have the Primary IP site");

    account.resources.values().removeIf(resource -> resource.has("services"));
    assertThat(user.create()).isEmpty();
    assertThat(addresses(user)).containsExactly("203.0.113.7");
  }

  @Test
  void aSoldOutLocationIsNotReplacedByAnother() throws Exception {
    ipv4.putObject("location").put("name", "a");
    account.refusesRequest =
        () ->
            Optional.of(StandIn.Refusal.SOLD_OUT)
                .filter(_ -> account.requests.getLast().body().contains("load_balancer_type"));
    assertThat(user(IPV4).create()).contains("server-sold-out");
    assertThat(account.requests)
        .noneMatch(request -> request.body().contains("\"location\":\"b\""));
  }

  @Test
  void destroyKeepsTheLoadBalancerWhileItsPrimaryIpHasAutoDelete() throws Exception {
    ControlMachine user = user(IPV4);
    assertThat(user.create()).isEmpty();
    ipv4.put("auto_delete", true);
    assertThat(user.destroy()).contains("would be deleted", CODE);
    ipv4.put("auto_delete", false);
    assertThat(user.destroy()).isEmpty();
    assertThat(account.contents()).isEqualTo(onlyPrimaryIps);
  }

  @Test
  void aMissingPrimaryIpDoesNotStopDestroy() throws Exception {
    assertThat(user("").create()).isEmpty();
    assertThat(user(", loadBalancerIPv4: shop").destroy()).isEmpty();
    assertThat(account.contents()).isEqualTo(onlyPrimaryIps);
  }
}
