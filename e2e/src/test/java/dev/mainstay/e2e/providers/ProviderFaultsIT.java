package dev.mainstay.e2e.providers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.changes.RunOptions;
import dev.mainstay.e2e.providers.StandIn.Refusal;
import dev.mainstay.engine.Step;
import dev.mainstay.engine.StopSignal;
import dev.mainstay.features.servers.FirstBoot;
import dev.mainstay.features.servers.Inventory;
import dev.mainstay.features.servers.OwnServers;
import dev.mainstay.features.servers.PlanServers;
import dev.mainstay.features.servers.Prices;
import dev.mainstay.features.servers.ServerPlan;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.file.ClusterFileText;
import dev.mainstay.operations.ApplyOperation;
import dev.mainstay.operations.ApplyRequest;
import dev.mainstay.operations.ResetOperation;
import dev.mainstay.operations.run.ManagedCluster;
import dev.mainstay.operations.run.Operation;
import dev.mainstay.operations.run.Proposal;
import dev.mainstay.operations.run.RunObserver;
import dev.mainstay.operations.servers.DestroyOperation;
import dev.mainstay.operations.servers.LocateNodes;
import dev.mainstay.operations.servers.ProvidedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The faults that every provider must survive. */
@Timeout(120)
@ParameterizedClass
@ValueSource(strings = {"hetzner", "proxmox", "command"})
final class ProviderFaultsIT {
  private final SimulatedHosts hosts = new SimulatedHosts();
  private final StandIn account;
  private ControlMachine user;

  ProviderFaultsIT(String kind) throws IOException {
    account =
        switch (kind) {
          case "hetzner" -> new HetznerStandIn(hosts);
          case "proxmox" -> new ProxmoxStandIn(hosts);
          default -> new CommandStandIn(hosts);
        };
  }

  @BeforeEach
  void writeFile(@TempDir Path directory) throws IOException {
    user = asksFor(new ControlMachine(directory, hosts), "masters: 3");
  }

  @AfterEach
  void theTokenHasReachedNoServerAndNoLog() throws IOException {
    account.close();
    assertThat(account.requests).noneMatch(request -> request.body().contains("sesame"));
    assertThat(ClusterFileText.of(user.cluster().spec())).doesNotContain("sesame");
    try (Stream<Path> files = Files.walk(user.directory().resolve(".mainstay"))) {
      files
          .filter(Files::isRegularFile)
          .forEach(file -> assertThat(file).content().doesNotContain("sesame", "PRIVATE KEY"));
    }
  }

  private ControlMachine asksFor(ControlMachine machine, String nodes) throws IOException {
    return machine.with(
        account.key(machine.directory()),
        "type: " + account.type() + ", locations: [a, b, c], image: " + account.image(),
        nodes);
  }

  private void creates(String... nodes) throws InterruptedException {
    assertThat(user.create()).isEmpty();
    assertThat(account.names()).containsExactlyInAnyOrder(nodes);
    assertThat(user.located().nodes())
        .hasSameSizeAs(nodes)
        .allSatisfy(node -> {
          String key = hosts.keys.get(node.name().value());
          assertThat(node.ssh().hostKey()).contains(key);
          assertThat(account.vm(node.name().value()).userData).doesNotContain(key);
        });
  }

  private void install() throws InterruptedException {
    assertThat(user.create()).isEmpty();
    hosts.stored = Optional.of(user.located());
    assertThat(user.warnings()).isEmpty();
  }

  private List<String> plannedSteps() throws InterruptedException {
    return user.creation().plan().plan().steps().stream().map(Step::id).toList();
  }

  @Test
  void spreadsMastersReadsAllPagesAndLeavesNothing() throws Exception {
    asksFor(user, "masters: 3\nworkers: 11");
    assertThat(user.create()).isEmpty();
    assertThat(Stream.of("m1", "m2", "m3").map(node -> account.vm(node).location))
        .containsExactly("a", "b", "c");
    assertThat(user.located().nodes())
        .extracting(NodeSpec::address)
        .hasSize(14)
        .doesNotHaveDuplicates();
    assertThat(plannedSteps()).isEmpty();
    assertThat(user.destroy()).isEmpty();
    assertThat(account.contents()).isEmpty();
  }

  @Test
  void anOrderWhoseAnswerIsLostIsFound() throws Exception {
    account.losesAnswersToOrders = true;
    creates("m1", "m2", "m3");
  }

  @Test
  void aKillAfterAnyRequestLeavesNoDuplicateAndNoUnreportedServer() throws Exception {
    asksFor(user, "masters: 1");
    boolean wasKilled = true;
    for (int last = 1; wasKilled; last++) {
      wasKilled = killsAfter(last, user::create);
      assertThat(user.warnings()).as("after request %d", last).hasSameSizeAs(account.names());
      creates("m1");
      wasKilled |= killsAfter(last, user::destroy);
      assertThat(user.destroy()).as("after request %d", last).isEmpty();
      assertThat(account.contents()).as("after request %d", last).isEmpty();
    }
  }

  private boolean killsAfter(int requests, Callable<String> run) throws Exception {
    account.killAt = account.requests.size() + requests;
    run.call();
    boolean wasKilled = account.requests.size() >= account.killAt;
    account.killAt = Integer.MAX_VALUE;
    return wasKilled;
  }

  @Test
  void theSlowerOfTwoFirstRunsCreatesNothing(@TempDir Path other) throws Exception {
    assertThat(
            betweenPlanAndRun(
                asksFor(new ControlMachine(other, hosts), "masters: 5").creation(), user::create))
        .contains("server-name-taken");
    creates("m1", "m2", "m3");
    assertThat(user.destroy()).isEmpty();
    assertThat(account.contents()).isEmpty();
  }

  private static String betweenPlanAndRun(Operation operation, Callable<?> event)
      throws InterruptedException {
    return ControlMachine.run(
        operation,
        new RunObserver() {
          @Override
          public void planned(Proposal proposal) {
            assertThatCode(event::call).doesNotThrowAnyException();
          }
        },
        new StopSignal());
  }

  @Test
  void aWrongListingOrAnotherProjectChangesNothingAndTheNodesAreStillFound() throws Exception {
    install();
    asksFor(user, "masters: 5");
    assertThat(plannedSteps()).contains("servers/create/m4");
    for (Runnable fault :
        List.<Runnable>of(
            () -> account.isListed = vm -> !vm.name.startsWith("m2"),
            () -> account.isListed = _ -> false,
            () -> account.refusesRequest = () -> Optional.of(Refusal.UNAVAILABLE),
            () -> {
              account.refusesRequest = Optional::empty;
              account.vms.clear();
              account.resources.clear();
            })) {
      fault.run();
      assertThat(plannedSteps()).isEmpty();
      assertThat(user.create()).contains("servers-unknown");
      assertThat(user.destroy()).contains("servers-unknown");
      assertThat(user.warnings()).containsExactly("servers-unknown provider");
      assertThat(user.located().nodes()).isEqualTo(hosts.stored.orElseThrow().nodes());
    }
  }

  @Test
  void aNewControlMachineCreatesNothingFromAnEmptyOrFailedListing() throws Exception {
    install();
    user.forget();
    Files.deleteIfExists(user.cluster().home().logins());
    account.isListed = _ -> false;
    assertThat(user.create()).contains("server-name-taken");
    account.refusesRequest = () -> Optional.of(Refusal.UNAUTHORIZED);
    assertThat(user.create()).contains("servers-unknown").doesNotContain("sesame");
    assertThat(account.names()).hasSize(3);
  }

  @Test
  void waitsOutARateLimit() throws Exception {
    account.refusesRequest =
        () -> Optional.of(Refusal.RATE_LIMITED).filter(_ -> account.requests.size() % 7 == 1);
    creates("m1", "m2", "m3");
  }

  @Test
  void takesTheNextChoiceIfOneIsSoldOut() throws Exception {
    account.refusesOrder = vm -> Optional.of(Refusal.SOLD_OUT).filter(_ -> vm.location.equals("a"));
    creates("m1", "m2", "m3");
  }

  @Test
  void keepsWhatExistsWhenAQuotaIsReachedAndResumes() throws Exception {
    account.refusesOrder = vm -> Optional.of(Refusal.QUOTA).filter(_ -> vm.name.startsWith("m2"));
    assertThat(user.create()).contains("provider-refused");
    assertThat(user.warnings()).containsExactly("server-stray m1", "server-stray m3");
    account.refusesOrder = _ -> Optional.empty();
    creates("m1", "m2", "m3");
  }

  @Test
  void aTaskThatFailsLateIsNoSuccess() throws Exception {
    account.failsTasks = true;
    assertThat(user.create()).contains("task failed");
    account.failsTasks = false;
    creates("m1", "m2", "m3");
    NodeSpec node = user.located().nodes().getFirst();
    account.failsTasks = true;
    assertThat(user.destroy()).contains("task failed");
    assertThatThrownBy(() -> user.servers().powerOff(node)).hasMessageContaining("task failed");
    account.failsTasks = false;
    assertThat(user.servers().powerOff(node)).isTrue();
    assertThat(account.vm("m1").isRunning).isFalse();
  }

  @Test
  void aForeignServerWithOurNameAndFormerIdSurvives() throws Exception {
    creates("m1", "m2", "m3");
    StandIn.Vm foreign = account.vm("m2");
    foreign.request = StandIn.JSON.createObjectNode();
    assertThat(
            betweenPlanAndRun(
                new DestroyOperation(user.cluster()), () -> foreign.labels = Map.of()))
        .contains("server-identity-changed");
    assertThat(user.create()).contains("server-name-taken");
    assertThat(user.destroy()).isEmpty();
    assertThat(account.contents()).containsExactly("m2");
    assertThat(foreign.isRunning).isTrue();
    assertThat(foreign.labels).isEmpty();
  }

  @Test
  void aClusterOfTheSameNameIsNotDestroyedWithoutALogin(@TempDir Path other) throws Exception {
    install();
    assertThat(asksFor(new ControlMachine(other, new SimulatedHosts()), "masters: 3").destroy())
        .contains("servers-not-proven");
    assertThat(account.names()).hasSize(3);
  }

  @Test
  void aServerThatWasDeletedByHandGetsASuccessorWithANewNumber() throws Exception {
    asksFor(user, "  id: ours\nmasters: 3");
    install();
    account.lose("m3");
    user.forget();
    assertThat(user.warnings()).containsExactly("server-missing m3");
    assertThat(plannedSteps()).containsExactly("servers/create/m4", "servers/create/m4/boot");
  }

  @Test
  void aMissingMasterStartsNoNewCluster() throws Exception {
    asksFor(user, "masters: 1\nworkers: 1");
    install();
    account.lose("m1");
    for (int run = 0; run < 2; run++) {
      assertThat(
              ControlMachine.run(
                  new ApplyOperation(user.cluster(), ApplyRequest.PLAIN),
                  RunObserver.NONE,
                  new StopSignal()))
          .contains("master-servers-lost");
      user.forget();
    }
    assertThat(account.names()).containsExactly("w1");
  }

  @Test
  void aWrongHostKeyIsNeverTrusted() throws Exception {
    hosts.ignoresUserData = true;
    account.failsTasks = true;
    user.create();
    account.failsTasks = false;
    ProvidedCluster provided = ProvidedCluster.of(user.cluster()).orElseThrow();
    Inventory inventory = provided.inventory(Set.of());
    FirstBoot boot =
        new FirstBoot(
            new OwnServers(provided.provider(), provided.file(), inventory.id()),
            () -> hosts,
            Duration.ofMillis(100),
            new StopSignal());
    assertThatThrownBy(() -> boot.finish(inventory.servers().getFirst(), _ -> {}))
        .hasMessageContaining("another host key");
    assertThat(user.located().nodes()).noneMatch(NodeSpec::hasMachine);
  }

  @Test
  void theNodesAreFoundAfterTheRestoreOfAnOlderBackup() throws Exception {
    asksFor(user, "masters: 1\nworkers: 2");
    install();
    ClusterSpec current = hosts.stored.orElseThrow();
    hosts.stored = Optional.of(current.withNodes(current.nodes().subList(0, 2)));
    assertThat(user.located().nodes()).isEqualTo(current.nodes());
  }

  @Test
  void aGroupThatReturnsContinuesItsNumbers() throws Exception {
    asksFor(user, "masters: 1\nworkers: 1");
    install();
    hosts.stored = Optional.of(asksFor(user, "masters: 1").located());
    account.lose("w1");
    user.forget();
    asksFor(user, "masters: 1\nworkers: 1");
    assertThat(plannedSteps()).containsExactly("servers/create/w2", "servers/create/w2/boot");
  }

  @Test
  void anotherNameWithTheSameIdBuildsNoSecondCluster() throws Exception {
    asksFor(user, "  id: ours\nmasters: 1");
    install();
    Path file = user.cluster().file();
    Files.writeString(file, Files.readString(file).replace("name: demo", "name: other"));
    assertThat(user.create()).contains("servers-not-proven", "belongs to the cluster demo");
    assertThat(account.names()).containsExactly("m1");
  }

  @Test
  void aSecondFileWithTheSameNameAndKeyOnlyReads(@TempDir Path directory) throws Exception {
    install();
    ControlMachine other = asksFor(new ControlMachine(directory, hosts), "masters: 5");
    assertThat(other.warnings()).containsExactly("servers-not-proven provider");
    ManagedCluster located = LocateNodes.of(other.cluster(), Duration.ZERO);
    assertThat(
            List.of(
                other.create(),
                other.destroy(),
                ControlMachine.run(
                    new ResetOperation(located), RunObserver.NONE, new StopSignal())))
        .allMatch(failure -> failure.contains("servers-not-proven"));
    assertThat(account.names()).hasSize(3);
  }

  @Test
  void aWrongIdChangesNothing() throws Exception {
    install();
    List<String> before = account.contents();
    asksFor(user, "  id: another\nmasters: 3");
    assertThat(user.create()).isNotEmpty();
    user.destroy();
    assertThat(account.contents()).isEqualTo(before);
    assertThat(asksFor(user, "masters: 3").located().nodes())
        .isEqualTo(hosts.stored.orElseThrow().nodes());
  }

  @Test
  void replacingTheOnlyMasterFromANewMachineStartsNoNewCluster() throws Exception {
    asksFor(user, "  id: ours\nmasters: 1");
    install();
    user.forget();
    account.stop(account.vm("m1"));
    hosts.empty.add("m2");
    ApplyRequest request = new ApplyRequest(RunOptions.NONE.replacing(Set.of(new NodeName("m1"))));
    assertThat(
            ControlMachine.run(
                new ApplyOperation(user.cluster(), request), RunObserver.NONE, new StopSignal()))
        .contains("New servers are ready", "master-servers-lost");
    assertThat(account.names()).containsExactly("m1", "m2");
    assertThat(user.warnings()).containsExactly("server-stray m1");
    assertThat(user.located().nodes())
        .extracting(node -> node.name().value())
        .containsExactly("m2");
  }

  @Test
  void aSuccessorThatThisMachineHasNeverSeenIsFoundWithoutTheApi() throws Exception {
    install();
    account.lose("m3");
    ProvidedCluster provided = ProvidedCluster.of(user.cluster()).orElseThrow();
    Inventory inventory = provided.inventory(Set.of());
    Prices prices = provided.pricesIfAvailable();
    ServerPlan plan =
        new PlanServers(provided.file(), inventory, prices, Map.of())
            .successorOf(new NodeName("m3"), Set.of());
    provided
        .steps(inventory, prices)
        .create(
            plan.creations().getFirst(), () -> hosts, FirstBoot.TIMEOUT, _ -> {}, new StopSignal());
    hosts.isApiDown = true;
    assertThat(user.located().nodes())
        .extracting(node -> node.name().value())
        .containsExactly("m1", "m2", "m4");
  }
}
