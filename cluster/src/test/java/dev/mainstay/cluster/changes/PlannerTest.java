package dev.mainstay.cluster.changes;

import static dev.mainstay.cluster.fixture.Plans.ids;
import static dev.mainstay.cluster.fixture.Plans.step;
import static dev.mainstay.cluster.fixture.Plans.waits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.bundle.Artifact;
import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.NodeIdentity;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeError;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Plans;
import dev.mainstay.cluster.fixture.Samples;
import dev.mainstay.cluster.hosts.delivery.DeliveryAction;
import dev.mainstay.cluster.hosts.files.ConfigureHost;
import dev.mainstay.cluster.nodes.join.JoinAction;
import dev.mainstay.cluster.observe.ClusterApi;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.cluster.plan.Action;
import dev.mainstay.cluster.plan.StepReason;
import dev.mainstay.cluster.proxy.ProxyConfig;
import dev.mainstay.cluster.remote.HostFile;
import dev.mainstay.engine.Disruption;
import dev.mainstay.engine.Plan;
import dev.mainstay.engine.Step;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.Failure;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plans for hosts at every stage of provisioning. */
final class PlannerTest extends PlannerCase {
  PlannerTest(@TempDir Path folder) {
    super(folder);
  }

  @Test
  void aWellClusterNeedsNothing() {
    Plan<Action> plan = change(allFinished());
    assertThat(plan.isEmpty()).describedAs("%s", plan.steps()).isTrue();
  }

  @Test
  void eachHostGetsTheArtifactsForItsProcessors(@TempDir Path other) throws IOException {
    String manifest = Files.readString(bundle.directory().resolve("manifest.json"));
    for (String digit : List.of("a", "b", "c", "d", "e")) {
      manifest = manifest.replace(digit.repeat(64), (digit + "0").repeat(32));
    }
    Files.writeString(other.resolve("manifest.json"), manifest.replace("amd64", "arm64"));
    FakeHost w1 = host("w1");
    w1.architecture = "aarch64";
    ClusterFacts facts = Fixture.facts(List.of(host("m1").facts(), w1.facts()), Optional.empty());
    Map<String, Set<String>> sent = new TreeMap<>();
    for (Step<Action> step : Plans.of(SPEC, facts, bundle.with(Bundle.open(other))).steps()) {
      if (step.action() instanceof DeliveryAction.Deliver deliver) {
        sent.put(
            step.node(),
            deliver.artifacts().stream().map(Artifact::arch).collect(Collectors.toSet()));
      }
    }
    assertThat(sent).isEqualTo(Map.of("m1", Set.of("amd64"), "w1", Set.of("arm64")));
  }

  @Test
  void emptyHostsBecomeACluster() {
    Plan<Action> plan = found(host("m1"), host("m2"), host("m3"), host("w1"), host("w2"));
    assertThat(ids(plan))
        .containsExactly(
            "hosts/deliver/m1",
            "hosts/deliver/m2",
            "hosts/deliver/m3",
            "hosts/deliver/w1",
            "hosts/deliver/w2",
            "hosts/configure/m1",
            "hosts/configure/m2",
            "hosts/configure/m3",
            "hosts/configure/w1",
            "hosts/configure/w2",
            "hosts/images/m1",
            "hosts/images/m2",
            "hosts/images/m3",
            "hosts/images/w1",
            "hosts/images/w2",
            "masters/init/m1",
            "masters/init/m1/finish",
            "masters/join/m2",
            "masters/join/m2/finish",
            "masters/join/m3",
            "masters/join/m3/finish",
            "workers/join/w1",
            "workers/join/w2",
            "workers/recovery",
            "cluster/addons/making",
            "cluster/addons/network",
            "cluster/addons/dns-spread",
            "cluster/addons/description",
            "cluster/verify",
            "cluster/test-pods");
    assertThat(step(plan, "cluster/addons/dns-spread").after()).containsExactly("workers/join/w1");
    assertThat(plan.steps().subList(0, 15)).allMatch(step -> step.disrupts() == Disruption.NONE);
    assertThat(waits(plan, "masters/init/m1", "hosts/images/m1")).isTrue();
    assertThat(waits(plan, "masters/init/m1", "hosts/configure/m2")).isFalse();
  }

  @Test
  void whatAClusterWasMadeWithIsStoredWhileNobodyKnowsIt() {
    ClusterSpec one =
        Fixture.spec(
            List.of(Fixture.node("m1", Role.MASTER, "10.77.0.11")), ComponentSettings.NONE);
    ClusterApi api = Fixture.api(one, bundle);
    ClusterApi blank =
        Samples.clusterApi(
            api.nodes(), api.workloads(), api.members(), api.endpoints(), "", api.dns());
    FakeHost m1 = host("m1", Stage.PROVISIONED);
    Plan<Action> plan = plan(SPEC, Optional.of(blank), m1, host("m2"), host("m3"));
    assertThat(step(plan, "cluster/addons/making").after()).isEmpty();
    assertThat(waits(plan, "cluster/addons/description", "cluster/addons/making")).isTrue();
    assertThat(has(plan(SPEC, Optional.of(api), m1, host("m2")), "cluster/addons/making"))
        .as("it has one")
        .isFalse();
    assertThat(
            has(
                plan(SPEC, Optional.empty(), host("m1", Stage.JOINED), host("m2")),
                "cluster/addons/making"))
        .as("it may have one")
        .isFalse();
  }

  @Test
  void theJoinsOfANewClusterOverlap() {
    Plan<Action> plan = found(host("m1"), host("m2"), host("m3"), host("w1"), host("w2"));
    assertThat(waits(plan, "masters/join/m2", "masters/init/m1/finish")).isTrue();
    assertThat(step(plan, "masters/join/m3").after())
        .contains("hosts/images/m3")
        .containsAll(step(plan, "masters/join/m2").after());
    assertThat(waits(plan, "masters/join/m3", "masters/join/m2")).isFalse();
    assertThat(overlaps(plan, "masters/join/m3", "masters/join/m2")).isTrue();
    assertThat(waits(plan, "masters/join/m3/finish", "masters/join/m2/finish")).isTrue();
  }

  private static boolean overlaps(Plan<Action> plan, String join, String earlier) {
    return has(plan, "masters/init/m1")
        && step(plan, join).action() instanceof JoinAction.JoinMaster master
        && master
            .overlapped()
            .filter(previous -> earlier.endsWith("/" + previous.name()))
            .isPresent();
  }

  @Test
  void workersWaitForTheFirstFinishedMasterAlone() {
    Plan<Action> plan = found(host("m1"), host("m2"), host("m3"), host("w1"), host("w2"));
    assertThat(step(plan, "workers/join/w1").after())
        .contains("masters/init/m1/finish", "hosts/images/w1");
    assertThat(waits(plan, "workers/join/w1", "masters/join/m2")).isFalse();
    assertThat(waits(plan, "workers/join/w2", "workers/join/w1")).isFalse();
  }

  @Test
  void theLookAtTheWholeWaitsForEverything() {
    Plan<Action> plan = found(host("m1"), host("m2"), host("m3"), host("w1"), host("w2"));
    List<String> others = new ArrayList<>(ids(plan));
    others.removeAll(List.of("cluster/verify", "cluster/test-pods"));
    assertThat(step(plan, "cluster/test-pods").after()).contains("cluster/verify");
    assertThat(step(plan, "cluster/verify").after()).containsExactlyInAnyOrderElementsOf(others);
  }

  @Test
  void aNewClusterGetsAFreshIdAndAnOldOneKeepsIts() {
    ConfigureHost fresh = (ConfigureHost) step(found(host("m1")), "hosts/configure/m1").action();
    assertThat(fresh.drift().files())
        .anySatisfy(file -> assertThat(file.content()).contains(Fixture.FRESH_ID));
    FakeHost begun = host("m2");
    begun.identity = Optional.of(new NodeIdentity(Fixture.ID, "demo", "m2", "master", ""));
    ConfigureHost old =
        (ConfigureHost) step(found(host("m1"), begun), "hosts/configure/m1").action();
    assertThat(old.drift().files())
        .anySatisfy(file -> assertThat(file.content()).contains(Fixture.ID));
  }

  @Test
  void preparedHostsAreNotPreparedAgain() {
    Plan<Action> plan =
        found(
            host("m1").prepared(SPEC, bundle, ProxyConfig.Mode.BOOTSTRAP),
            host("m2", Stage.EMPTY),
            host("m3", Stage.EMPTY),
            host("w1", Stage.EMPTY),
            host("w2", Stage.EMPTY));
    assertThat(ids(plan)).noneMatch(id -> id.startsWith("hosts/")).startsWith("masters/init/m1");
  }

  @Test
  void onlyWhatIsMissingIsDelivered() {
    FakeHost half = host("m1", Stage.EMPTY);
    half.artifacts.remove("a".repeat(64));
    half.artifacts.remove("b".repeat(64));
    Plan<Action> plan = found(half);
    DeliveryAction.Deliver deliver =
        (DeliveryAction.Deliver) step(plan, "hosts/deliver/m1").action();
    assertThat(deliver.artifacts())
        .extracting(artifact -> artifact.name())
        .containsExactlyInAnyOrder("kubeadm", "host-tools");
    assertThat(has(plan, "hosts/images/m1")).isFalse();
  }

  @Test
  void anInitThatDidNotEndIsCleanedAndBegunAgain() {
    Plan<Action> plan = found(host("m1", Stage.STARTED), host("m2", Stage.EMPTY));
    assertThat(step(plan, "hosts/clean-up/m1").reason()).isEqualTo(StepReason.JOIN_UNFINISHED);
    assertThat(waits(plan, "masters/init/m1", "hosts/clean-up/m1")).isTrue();
    assertThat(step(plan, "hosts/clean-up/m1").disrupts()).isEqualTo(Disruption.NODE);
  }

  @Test
  void aFirstMasterThatIsOnlyJoinedIsOnlyFinished() {
    Plan<Action> plan = found(host("m1", Stage.JOINED), host("m2", Stage.EMPTY));
    assertThat(has(plan, "masters/init/m1")).isFalse();
    assertThat(has(plan, "hosts/clean-up/m1")).isFalse();
    assertThat(step(plan, "masters/init/m1/finish").action())
        .isEqualTo(new JoinAction.FinishMaster(Fixture.node(SPEC, "m1")));
    assertThat(waits(plan, "masters/join/m2", "masters/init/m1/finish")).isTrue();
  }

  @Test
  void aFirstMasterThatBeganAnewJoinsTheOthersAndIsNeverInitialised() {
    Plan<Action> plan =
        change(
            host("m1", Stage.STARTED),
            host("m2", Stage.PROVISIONED),
            host("m3", Stage.PROVISIONED));
    assertThat(ids(plan)).noneMatch(id -> id.startsWith("masters/init"));
    assertThat(waits(plan, "masters/join/m1", "hosts/clean-up/m1")).isTrue();
    assertThat(waits(plan, "masters/join/m1/finish", "masters/join/m1")).isTrue();
    assertThat(step(plan, "masters/join/m1").action())
        .isEqualTo(new JoinAction.JoinMaster(Fixture.node(SPEC, "m1"), Optional.empty()));
  }

  @Test
  void anEmptyFirstMasterJoinsTheOthersAndIsNeverInitialised() {
    Plan<Action> plan = found(host("m1"), host("m2", Stage.JOINED));
    assertThat(has(plan, "masters/init/m1")).isFalse();
    assertThat(has(plan, "masters/init/m2")).isFalse();
    assertThat(waits(plan, "masters/join/m1", "masters/init/m2/finish")).isTrue();
  }

  @Test
  void otherMastersGoOnFromTheirStage() {
    Plan<Action> empty = change(host("m1", Stage.PROVISIONED), host("m2", Stage.EMPTY));
    assertThat(ids(empty)).contains("masters/join/m2", "masters/join/m2/finish");
    assertThat(has(empty, "hosts/clean-up/m2")).isFalse();

    Plan<Action> started = change(host("m1", Stage.PROVISIONED), host("m2", Stage.STARTED));
    assertThat(waits(started, "masters/join/m2", "hosts/clean-up/m2")).isTrue();
    assertThat(has(started, "masters/join/m2/finish")).isTrue();

    Plan<Action> joined = change(host("m1", Stage.PROVISIONED), host("m2", Stage.JOINED));
    assertThat(ids(joined)).contains("masters/join/m2/finish");
    assertThat(ids(joined)).doesNotContain("masters/join/m2", "hosts/clean-up/m2");

    Plan<Action> finished =
        change(
            host("m1", Stage.PROVISIONED),
            host("m2", Stage.PROVISIONED),
            host("m3", Stage.PROVISIONED));
    assertThat(finished.isEmpty()).isTrue();
  }

  @Test
  void workersGoOnFromTheirStage() {
    Plan<Action> empty = change(host("m1", Stage.PROVISIONED), host("w1", Stage.EMPTY));
    assertThat(ids(empty))
        .containsExactly(
            "workers/join/w1", "workers/recovery", "cluster/verify", "cluster/test-pods");

    Plan<Action> started = change(host("m1", Stage.PROVISIONED), host("w1", Stage.STARTED));
    assertThat(ids(started))
        .containsExactly(
            "hosts/clean-up/w1",
            "workers/join/w1",
            "workers/recovery",
            "cluster/verify",
            "cluster/test-pods");
    assertThat(waits(started, "workers/join/w1", "hosts/clean-up/w1")).isTrue();

    // kubeadm ended well, but the worker was never marked: it begins again
    Plan<Action> joined = change(host("m1", Stage.PROVISIONED), host("w1", Stage.JOINED));
    assertThat(ids(joined))
        .containsExactly(
            "hosts/clean-up/w1",
            "workers/join/w1",
            "workers/recovery",
            "cluster/verify",
            "cluster/test-pods");

    Plan<Action> finished = change(host("m1", Stage.PROVISIONED), host("w1", Stage.PROVISIONED));
    assertThat(finished.isEmpty()).isTrue();
  }

  @Test
  void whatAnUnfinishedJoinLeftGoesBeforeAnyOtherMasterJoins() {
    // a learner that was never promoted would hold up every other join
    Plan<Action> plan =
        change(host("m1", Stage.PROVISIONED), host("m2", Stage.EMPTY), host("m3", Stage.STARTED));
    assertThat(waits(plan, "masters/join/m2", "hosts/clean-up/m3")).isTrue();
    assertThat(waits(plan, "masters/join/m3", "masters/join/m2/finish")).isTrue();
    assertThat(waits(plan, "masters/join/m3", "hosts/clean-up/m3")).isTrue();
  }

  @Test
  void whatAnUnfinishedJoinLeftGoesOnlyOnceThereIsAFinishedMaster() {
    Plan<Action> plan =
        found(host("m1", Stage.JOINED), host("m2", Stage.STARTED), host("m3", Stage.STARTED));
    assertThat(waits(plan, "hosts/clean-up/m2", "masters/init/m1/finish")).isTrue();
    assertThat(waits(plan, "hosts/clean-up/m3", "masters/init/m1/finish")).isTrue();
  }

  @Test
  void oneMasterBecomesThree() {
    ClusterSpec one = Fixture.spec(1, 0);
    FakeHost m1 = FakeHost.of(one, "m1").at(Stage.PROVISIONED, one, bundle);
    Plan<Action> plan =
        plan(SPEC, Optional.of(Fixture.api(one, bundle)), m1, host("m2"), host("m3"));
    assertThat(ids(plan))
        .containsExactly(
            "hosts/deliver/m2",
            "hosts/deliver/m3",
            "hosts/configure/m1",
            "hosts/configure/m2",
            "hosts/configure/m3",
            "hosts/images/m2",
            "hosts/images/m3",
            "masters/snapshot/m1",
            "masters/join/m2",
            "masters/join/m2/finish",
            "masters/join/m3",
            "masters/join/m3/finish",
            "cluster/addons/description",
            "cluster/verify",
            "cluster/test-pods");
    assertThat(waits(plan, "masters/join/m3", "masters/join/m2/finish")).isTrue();
    assertThat(step(plan, "hosts/deliver/m2").after()).isEmpty();
    assertThat(step(plan, "hosts/deliver/m3").after()).containsExactly("hosts/deliver/m2");
    ConfigureHost hosts = (ConfigureHost) step(plan, "hosts/configure/m1").action();
    // its health port is open to the new nodes
    assertThat(hosts.drift().files()).extracting(HostFile::path).containsExactly(ProxyConfig.PATH);
    assertThat(hosts.drift().hosts().orElseThrow().content())
        .contains("generation 2")
        .contains(" m3\n");
    ConfigureHost fresh = (ConfigureHost) step(plan, "hosts/configure/m2").action();
    assertThat(fresh.drift().hosts().orElseThrow().content()).contains("generation 2");
  }

  @Test
  void aHostThatCannotBeReachedGetsNoStep() {
    ClusterFacts facts =
        new ClusterFacts(
            Map.of(
                new NodeName("m1"),
                host("m1", Stage.PROVISIONED).facts(),
                new NodeName("m3"),
                host("m3", Stage.EMPTY).facts()),
            Map.of(
                new NodeName("m2"),
                new Failure.Unreachable(FakeError.HOST_DOWN, "m2 is off", "", true)),
            Optional.of(Fixture.api(SPEC, bundle)));
    Plan<Action> plan = Plans.of(SPEC, facts, bundle);
    assertThat(plan.steps()).noneMatch(step -> step.node().equals("m2"));
    assertThat(has(plan, "masters/join/m3")).isTrue();
  }

  @Test
  void everyPlanCanBeWalkedWhateverTheStages() {
    for (Stage first : Stage.values()) {
      for (Stage second : Stage.values()) {
        for (Stage third : Stage.values()) {
          for (Stage worker : Stage.values()) {
            FakeHost[] hosts = {
              host("m1", first), host("m2", second), host("m3", third), host("w1", worker)
            };
            List<Stage> masters = List.of(first, second, third);
            if (masters.stream().allMatch(stage -> stage.compareTo(Stage.JOINED) < 0)
                && worker.compareTo(Stage.JOINED) >= 0) {
              refuses("none of that cluster's masters is reachable", Optional.empty(), hosts);
            } else {
              checkWalk(found(hosts), masters);
            }
          }
        }
      }
    }
  }

  /** What {@link Planner} promises to keep. */
  private static void checkWalk(Plan<Action> plan, List<Stage> masters) {
    List<String> inits = ids(plan).stream().filter(id -> id.matches("masters/init/m\\d")).toList();
    boolean exists = masters.contains(Stage.PROVISIONED) || masters.contains(Stage.JOINED);
    assertThat(inits).hasSize(exists ? 0 : 1);
    List<String> joins =
        ids(plan).stream().filter(id -> id.matches("masters/(join|init)/m\\d")).toList();
    for (String join : joins) {
      String node = join.substring(join.length() - 2);
      int index = Integer.parseInt(node.substring(1)) - 1;
      assertThat(has(plan, join + "/finish")).isTrue();
      assertThat(waits(plan, join + "/finish", join)).isTrue();
      if (masters.get(index) == Stage.STARTED) {
        assertThat(waits(plan, join, "hosts/clean-up/" + node)).isTrue();
      }
      for (String other : joins) {
        if (!join.equals(other)) {
          assertThat(
                  waits(plan, join, other + "/finish")
                      || waits(plan, other, join + "/finish")
                      || overlaps(plan, join, other)
                      || overlaps(plan, other, join))
              .isTrue();
        }
      }
    }
    for (int i = 0; i < masters.size(); i++) {
      if (masters.get(i) == Stage.PROVISIONED) {
        String node = "m" + (i + 1);
        assertThat(ids(plan)).noneMatch(id -> id.matches("masters/.*" + node + ".*"));
      }
    }
  }

  @Test
  void aClusterOfOneMasterNeedsNoOther() {
    ClusterSpec alone =
        Fixture.spec(
            List.of(Fixture.node("m1", Role.MASTER, "10.77.0.11")), ComponentSettings.NONE);
    Plan<Action> plan = plan(alone, Optional.empty(), FakeHost.of(alone, "m1"));
    assertThat(ids(plan))
        .containsExactly(
            "hosts/deliver/m1",
            "hosts/configure/m1",
            "hosts/images/m1",
            "masters/init/m1",
            "masters/init/m1/finish",
            "cluster/addons/network",
            "cluster/addons/description",
            "cluster/verify",
            "cluster/test-pods");
  }
}
