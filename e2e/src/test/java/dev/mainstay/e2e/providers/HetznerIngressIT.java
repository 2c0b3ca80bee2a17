package dev.mainstay.e2e.providers;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.features.servers.OwnLoadBalancer;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.servers.DestroyOperation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.ObjectNode;

/** What {@code expose} creates at Hetzner. */
@Timeout(60)
final class HetznerIngressIT {
  private final SimulatedHosts hosts = new SimulatedHosts();
  private final HetznerStandIn account;
  @TempDir Path directory;

  HetznerIngressIT() throws IOException {
    account = new HetznerStandIn(hosts);
  }

  @AfterEach
  void close() {
    account.close();
  }

  private ControlMachine user(String provider, int workers, String ingress) throws IOException {
    return new ControlMachine(directory, hosts)
        .with(
            account.key(directory) + provider,
            "type: small, locations: [a, b], image: debian-12",
            "masters: 1\nworkers: %d\naddons: {ingress: {%s}}".formatted(workers, ingress));
  }

  private List<ObjectNode> balancers() {
    return account.resources.values().stream()
        .filter(one -> one.has("services"))
        .map(ObjectNode.class::cast)
        .toList();
  }

  private List<String> targets() {
    return balancers()
        .getFirst()
        .path("targets")
        .valueStream()
        .map(id -> requireNonNull(account.vms.get(id.asString())).name)
        .toList();
  }

  @Test
  void aLoadBalancerIsPricedKeptAndDestroyed() throws Exception {
    ControlMachine user = user("", 2, "expose: provider");
    Proposal plan = user.creation().plan();
    assertThat(plan.plan().steps().getFirst().what())
        .contains("create a load balancer", "basic in a, 5.40 EUR a month");
    assertThat(plan.notes().toString()).contains("0.00 EUR before, 21.90 EUR after");
    assertThat(user.create()).isEmpty();
    assertThat(targets()).as("targets without Traefik").isEmpty();
    assertThat(user.addTarget("w2")).isTrue();
    assertThat(user.addTarget("w2")).isFalse();
    assertThat(user.creation().plan().plan().isEmpty()).isTrue();
    assertThat(account.resources.values().toString()).doesNotContain("\"port\":\"443\"");

    assertThat(user("", 3, "expose: provider").create()).isEmpty();
    assertThat(balancers()).hasSize(1);
    assertThat(targets()).containsExactly("w2.demo.internal");

    assertThat(user("", 3, "").warnings()).contains("load-balancer-unused provider");
    Proposal destruction = new DestroyOperation(user.cluster()).plan();
    assertThat(destruction.notes().toString()).contains("27.40 EUR before, 0.00 EUR after");
    assertThat(destruction.wording().success().toString()).doesNotContain("load balancer");
    assertThat(user.destroy()).isEmpty();
    assertThat(account.contents()).isEmpty();
  }

  @Test
  void theMonthlyLimitCountsTheLoadBalancer() throws Exception {
    assertThat(user("\n  maxMonthly: 16", 1, "expose: provider").create())
        .contains("16.40 EUR", "[monthly-limit-exceeded]");
    assertThat(account.contents()).isEmpty();
    assertThat(user("\n  maxMonthly: 16", 1, "").create()).isEmpty();
    assertThat(user("\n  maxMonthly: 16", 1, "expose: provider").create())
        .contains("[monthly-limit-exceeded]");
    assertThat(balancers()).isEmpty();
    assertThat(user("\n  maxMonthly: 17", 1, "expose: provider").create()).isEmpty();
    assertThat(balancers()).hasSize(1);
  }

  private void sellOutBalancersIn(String locations) {
    account.refusesRequest =
        () ->
            Optional.of(StandIn.Refusal.SOLD_OUT)
                .filter(_ ->
                    account
                        .requests
                        .getLast()
                        .body()
                        .matches(
                            "(?=.*load_balancer_type).*\"location\":\"[" + locations + "]\".*"));
  }

  @Test
  void aLoadBalancerTakesTheNextLocationIfOneIsSoldOut() throws Exception {
    ControlMachine user = user("", 1, "expose: provider");
    sellOutBalancersIn("ab");
    assertThat(user.create()).contains("server-sold-out");
    sellOutBalancersIn("a");
    assertThat(user.create()).isEmpty();
    assertThat(balancers()).singleElement().asString().contains("\"location\":\"b\"");
  }

  @Test
  void aHealthCheckWithoutADomainGetsOne() throws Exception {
    ControlMachine user = user("", 1, "expose: provider");
    assertThat(user.create()).isEmpty();
    balancers()
        .getFirst()
        .findParents("domain")
        .forEach(http -> ((ObjectNode) http).remove("domain"));
    assertThat(user.create()).isEmpty();
    assertThat(balancers().getFirst().findValuesAsString("domain"))
        .containsExactly("localhost", "localhost");
    assertThat(user.creation().plan().plan().isEmpty()).isTrue();
  }

  @Test
  void anUnhealthyTargetHasTheDetailOfItsCheck() throws Exception {
    ControlMachine user = user("", 1, "expose: provider");
    assertThat(user.create()).isEmpty();
    assertThat(user.addTarget("w1")).isTrue();
    account
        .vms
        .values()
        .forEach(vm ->
            vm.healthFields
                .put("status", "unhealthy")
                .put("detail", "unexpected_http_status")
                .put("http_status_code", 400));
    assertThat(new OwnLoadBalancer(user.servers()).find().orElseThrow().details().values())
        .containsExactly("unexpected_http_status, HTTP status 400");
  }

  @Test
  void anApplyRestoresWhatWasChangedByHand() throws Exception {
    ControlMachine user = user("", 1, "expose: provider");
    assertThat(user.create()).isEmpty();
    ObjectNode balancer = balancers().getFirst();
    ObjectNode before = balancer.deepCopy();
    balancer.remove("network");
    balancer.withArrayProperty("services").remove(1);
    ((ObjectNode) balancer.at("/services/0")).put("proxyprotocol", false);
    assertThat(user.create()).isEmpty();
    assertThat(balancers()).containsExactly(before);
  }

  @Test
  void aRunThatIsKilledAfterItHasOrderedTheLoadBalancerResumesWithThatOne() throws Exception {
    ControlMachine user = user("", 1, "expose: provider");
    account.refusesRequest =
        () -> Optional.of(StandIn.Refusal.UNAUTHORIZED).filter(_ -> !balancers().isEmpty());
    assertThat(user.create()).contains("unauthorized");
    account.refusesRequest = Optional::empty;
    assertThat(user.create()).isEmpty();
    assertThat(balancers()).hasSize(1);
  }

  @Test
  void aTargetThatWasRefusedOrDeletedCanBeAddedLater() throws Exception {
    ControlMachine user = user("", 1, "expose: provider");
    assertThat(user.create()).isEmpty();
    account.refusesRequest =
        () ->
            Optional.of(StandIn.Refusal.UNAUTHORIZED)
                .filter(_ -> account.requests.getLast().path().endsWith("/add_target"));
    assertThatThrownBy(() -> user.addTarget("w1")).hasMessageContaining("unauthorized");
    account.refusesRequest = Optional::empty;
    assertThat(user.addTarget("w1")).isTrue();
    balancers().getFirst().remove("targets");
    assertThat(user.addTarget("w1")).isTrue();
    assertThat(targets()).containsExactly("w1.demo.internal");
  }

  @Test
  void aChangeToALoadBalancerWarnsBeforeTheFirewallCloses() throws Exception {
    ControlMachine user = user("", 1, "expose: nodes");
    assertThat(user.create()).isEmpty();
    hosts.stored = Optional.of(user.located());
    assertThat(user("", 1, "expose: provider").creation().plan().warnings())
        .singleElement()
        .asString()
        .contains("add the address of the load balancer; remove ");
  }

  @Test
  void exposedNodesOpenTheFirewallToEveryoneAndOnlyWhileTheyAreExposed() throws Exception {
    String allow = "\n  allow: [192.0.2.0/24]";
    assertThat(user(allow, 1, "expose: nodes").create()).isEmpty();
    assertThat(tcpRules())
        .containsExactly(
            "22 [\"192.0.2.0/24\"]",
            "6443 [\"192.0.2.0/24\"]",
            "80 [\"0.0.0.0/0\",\"::/0\"]",
            "443 [\"0.0.0.0/0\",\"::/0\"]");
    assertThat(balancers()).isEmpty();
    assertThat(user(allow, 1, "").create()).isEmpty();
    assertThat(tcpRules()).hasSize(2);
  }

  private List<String> tcpRules() {
    return account.resources.values().stream()
        .flatMap(resource -> resource.path("rules").valueStream())
        .filter(rule -> rule.hasNonNull("port"))
        .map(rule -> rule.path("port").asString() + " " + rule.path("source_ips"))
        .toList();
  }
}
