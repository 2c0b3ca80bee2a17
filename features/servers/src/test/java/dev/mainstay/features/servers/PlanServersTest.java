package dev.mainstay.features.servers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.cluster.gate.Loss;
import dev.mainstay.features.servers.providers.Offer;
import dev.mainstay.features.servers.providers.Provider;
import dev.mainstay.features.servers.providers.Server;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.file.ClusterFileText;
import dev.mainstay.model.provider.NodeGroup;
import dev.mainstay.model.provider.NodeGroups;
import dev.mainstay.model.provider.SshPublicKey;
import dev.mainstay.ssh.GeneratedKey;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PlanServersTest {
  private static final Prices PRICES =
      new Prices(
          Stream.of("a", "b", "c")
              .flatMap(
                  location -> Stream.of(offer("small", location, 5), offer("large", location, 20)))
              .toList());

  private final List<Server> servers = new ArrayList<>();
  private final List<Member> members = new ArrayList<>();
  private final Map<String, List<Loss>> data = new HashMap<>();
  private int last;

  private static Offer offer(String type, String location, int price) {
    return new Offer(type, location, Optional.of(BigDecimal.valueOf(price)), "EUR", true, true);
  }

  private static ClusterSpec file(String image, String nodes) {
    return ClusterFile.decode(
            "name: demo\nkubernetes: 1.36.8\nprovider: {command: p, machine: {type: [small, large], locations: [a, b, c], image: %s}}\n%s"
                .formatted(image, nodes),
            Path.of("/c.yaml"),
            Path.of("/"))
        .spec()
        .orElseThrow();
  }

  private Server create(int number, String location, String image) {
    String key = GeneratedKey.create().publicKey();
    Server server =
        new Server(
            "id" + number,
            "m" + number,
            Map.of(
                Provider.ID,
                "id",
                Labels.NODE,
                "m" + number,
                Labels.HOST_KEY,
                Labels.encode(key),
                Labels.MACHINE,
                Labels.machine("small", location, image)),
            "small",
            location,
            "10.0.%d.%d".formatted(number / 200, 1 + number % 200),
            "",
            "running",
            "");
    assertThat(key).startsWith(Member.of(server).hostKey());
    servers.add(server);
    return server;
  }

  private void running(String... locations) {
    Stream.of(locations)
        .forEach(location -> members.add(Member.of(create(++last, location, "old"))));
  }

  private Inventory inventory() {
    return new Inventory(
        "id", true, Inventory.State.RUNNING, members, Map.of("m", last), servers, Set.of(), "");
  }

  private ServerPlan plan(ClusterSpec file, String... removed) {
    return new PlanServers(file, inventory(), PRICES, data)
        .plan(Stream.of(removed).map(NodeName::new).collect(Collectors.toSet()), Set.of());
  }

  @Test
  void shrinkingRemovesTheNamedNodesAndThenTheNewest() {
    running("a", "b", "c", "a", "b");
    assertThat(plan(file("old", "masters: 3"), "m1").deletions())
        .extracting(Server::name)
        .containsExactly("m1", "m5");
  }

  @Test
  void shrinkingKeepsTheSpreadUnlessThatWouldLoseData() {
    running("a", "a", "b", "c");
    assertThat(plan(file("old", "masters: 3")).deletions())
        .extracting(Server::name)
        .containsExactly("m2");
    Stream.of("id1", "id2").forEach(id -> data.put(id, List.of(Loss.of("shop/data", "a volume"))));
    assertThat(plan(file("old", "masters: 3")).deletions())
        .extracting(Server::name)
        .containsExactly("m4");
  }

  @Test
  void aFormerNodeNeverReturnsAndAListedOneIsNeverDeleted() {
    running("a", "b", "c");
    members.removeLast();
    assertThat(plan(file("old", "masters: 3")).summary(inventory(), PRICES).text().toString())
        .startsWith("Servers to create: m4. Servers to delete: m3.");
    assertThat(plan(file("old", "masters: 3\nworkers: {mine: 10.0.0.4}")).deletions()).isEmpty();
  }

  @Test
  void aPoolOverridesTheMachineAndSuccessorsKeepTheSpread() {
    running("c", "b", "a");
    assertThat(
            plan(file(
                    "old",
                    "masters: {m: {count: 3, pool: big}}\npools: {big: {machine: {type: large}}}"))
                .replacements())
        .extracting(one ->
            one.successor().name() + " " + PRICES.describe(one.successor().offers().getFirst()))
        .containsExactly(
            "m4 large in c, 20.00 EUR a month",
            "m5 large in b, 20.00 EUR a month",
            "m6 large in a, 20.00 EUR a month");
  }

  @Test
  void theLimitAlsoCoversAlternativesAndTheDeadServerOfARepair() {
    running("a", "b", "c");
    ServerPlan repair =
        new PlanServers(file("old", "masters: 3"), inventory(), PRICES, data)
            .successorOf(new NodeName("m2"), Set.of());
    assertThat(repair.within(Optional.of(19), inventory(), PRICES).shortage().orElseThrow())
        .hasMessageContaining("20.00 EUR");
    assertThat(repair.within(Optional.of(34), inventory(), PRICES).creations().getFirst().offers())
        .first()
        .isEqualTo(offer("small", "b", 5));
    assertThat(repair.within(Optional.of(34), inventory(), PRICES).creations().getFirst().offers())
        .extracting(Offer::type)
        .containsOnly("small");
    assertThat(repair.within(Optional.of(35), inventory(), PRICES).creations().getFirst().offers())
        .extracting(Offer::type)
        .contains("large");
    assertThat(
            repair
                .within(Optional.of(39), inventory(), PRICES, true)
                .creations()
                .getFirst()
                .offers())
        .extracting(Offer::type)
        .containsOnly("small");
    assertThat(
            repair
                .within(Optional.of(40), inventory(), PRICES, true)
                .creations()
                .getFirst()
                .offers())
        .extracting(Offer::type)
        .contains("large");
  }

  @Test
  void interruptedChangesConvergeAndNoNumberReturns() {
    Random random = new Random(81);
    Set<NodeName> former = new HashSet<>();
    running("a");
    for (int round = 0; round < 60; round++) {
      int count = 1 + random.nextInt(5);
      String image = "image" + random.nextInt(2);
      ClusterSpec file = file(image, "masters: " + count);
      NodeGroup group = file.get(NodeGroups.KEY).groups().getFirst();
      boolean isInterrupted = random.nextBoolean();
      for (int steps = isInterrupted ? random.nextInt(4) : 40; steps > 0; steps--) {
        ServerPlan plan = plan(file);
        Optional<ServerPlan.Creation> next = plan.creations().stream().findFirst();
        if (next.isEmpty() && !plan.members().equals(members)) {
          members.stream()
              .filter(member -> !plan.members().contains(member))
              .forEach(member -> former.add(member.name()));
          members.clear();
          members.addAll(plan.members());
          assertThat(members).hasSizeGreaterThanOrEqualTo(count);
        } else if (next.isEmpty() && !plan.deletions().isEmpty()) {
          servers.remove(plan.deletions().getFirst());
        } else {
          next.or(() ->
                  plan.replacements().stream().map(ServerPlan.Replacement::successor).findFirst())
              .ifPresent(one ->
                  create(group.numberOf(one.name()), one.offers().getFirst().location(), image));
        }
        last =
            members.stream()
                .mapToInt(member -> group.numberOf(member.name()))
                .reduce(last, Math::max);
        assertThat(members)
            .noneMatch(
                member -> former.contains(member.name()) || inventory().serverOf(member).isEmpty());
      }
      assertThat(isInterrupted || (plan(file).isEmpty() && servers.size() == count))
          .as("round %d", round)
          .isTrue();
    }
  }

  @Test
  void anInterruptedReplacementContinuesWithTheSameNodes() {
    running("a", "b", "c");
    ClusterSpec file = file("new", "masters: 3");
    assertThat(plan(file).replacements().getFirst().old().name()).isEqualTo("m1");
    Member successor = Member.of(create(4, "a", "new"));
    assertThat(plan(file).members()).hasSize(4).contains(successor);
    members.add(successor);
    assertThat(plan(file).deletions()).extracting(Server::name).containsExactly("m1");
  }

  @Test
  void namingAnOutdatedNodeLeavesTheOthersAloneEvenAfterAnInterruption() {
    running("a", "b", "c");
    Supplier<ServerPlan> plan =
        () ->
            new PlanServers(file("new", "masters: 3"), inventory(), PRICES, data)
                .plan(Set.of(), Set.of(new NodeName("m2")));
    assertThat(plan.get().replacements()).extracting(one -> one.old().name()).containsExactly("m2");
    members.add(Member.of(create(4, "b", "new")));
    assertThat(plan.get().deletions()).extracting(Server::name).containsExactly("m2");
  }

  private static ClusterSpec scaled(int min, int max) {
    return file(
        "old",
        "masters: {boss: 192.0.2.1}\nworkers: {m: {count: {min: %d, max: %d}}}"
            .formatted(min, max));
  }

  @Test
  void aScaledGroupKeepsItsSizeWithinItsRange() {
    running("a", "b", "c");
    assertThat(plan(scaled(0, 5)).isEmpty()).isTrue();
    assertThat(plan(scaled(4, 5)).orders()).hasSize(1);
    assertThat(plan(scaled(0, 2)).deletions()).extracting(Server::name).containsExactly("m3");
    assertThat(plan(scaled(2, 5), "m1", "m2").deletions())
        .extracting(Server::name)
        .containsExactly("m2");
  }

  @Test
  void onlyANewScaledGroupGetsAFirstNode() {
    assertThat(plan(scaled(0, 5)).orders()).hasSize(1);
    last = 1;
    assertThat(plan(scaled(0, 5)).isEmpty()).isTrue();
  }

  /** The stored configuration is older than the servers after a restore of etcd. */
  @Test
  void aScaledGroupTakesItsReadyServers() {
    running("a");
    create(2, "b", "old");
    assertThat(plan(scaled(0, 5)).members()).hasSize(2);
    assertThat(plan(scaled(0, 5)).isEmpty()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"LOST, m9, 3", "RUNNING, m1, 1", "RUNNING, m9, 0"})
  void theLostNodesOfAScaledGroupGetSuccessorsInARebuildOrOnRequest(
      Inventory.State state, String replaced, int orders) {
    running("a", "b", "c");
    servers.clear();
    Inventory inventory =
        new Inventory(
            "id",
            true,
            state,
            members,
            Map.of("m", last),
            servers,
            members.stream().map(Member::name).collect(Collectors.toSet()),
            "");
    assertThat(
            new PlanServers(scaled(0, 5), inventory, PRICES, data)
                .plan(Set.of(), Set.of(new NodeName(replaced)))
                .orders())
        .hasSize(orders);
  }

  /**
   * Autopilot would otherwise check its readiness again after each inventory, and after each
   * scaling action.
   */
  @Test
  void neitherANewInventoryNorGrowthLooksLikeAnEditOfTheFile() {
    running("a");
    ClusterSpec file = scaled(0, 5);
    ClusterSpec remembered = inventory().current(file);
    running("b");
    ClusterSpec stored =
        NodeGroups.withAdministrators(
            file, List.of(SshPublicKey.parse(GeneratedKey.create().publicKey()).orElseThrow()));
    ClusterSpec fresh = inventory().running(stored).current(file);
    assertThat(ClusterFileText.of(NodeGroups.withoutScaledNodes(fresh)))
        .isEqualTo(ClusterFileText.of(NodeGroups.withoutScaledNodes(remembered)));
  }
}
