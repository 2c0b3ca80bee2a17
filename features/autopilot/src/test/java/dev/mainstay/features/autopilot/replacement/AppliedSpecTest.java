package dev.mainstay.features.autopilot.replacement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.logbook.Logbook;
import dev.mainstay.cluster.logbook.LogbookCache;
import dev.mainstay.cluster.logbook.LogbookStore;
import dev.mainstay.cluster.logbook.OutdatedFile;
import dev.mainstay.cluster.logbook.Pause;
import dev.mainstay.cluster.observe.EffectiveSpec;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterHome;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.autopilot.Change;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The applied configuration, against cluster files that are older or have pending edits. */
final class AppliedSpecTest {
  private static final String FILE =
      """
      name: demo
      kubernetes: 1.36.3
      ssh: {key: key}
      masters: {m1: 192.0.2.1}
      workers:
        w1: {address: 192.0.2.2, pool: big, host: {prepare: script}}
      spares: {s1: 192.0.2.3, s2: 192.0.2.4}
      pools: {big: {kubelet: {maxPods: 200}}}
      apiServer: {audit-policy-file: policy.yaml}
      failover: {fence: {script: script, env: {A: {env: A}, B: literal}}}
      addons: {metrics-server: {}, web: {manifests: [policy.yaml]}}
      autopilot: {addresses: {}, replace: {}}
      """;

  @TempDir Path folder = Path.of("");

  @BeforeEach
  void writeFiles() throws IOException {
    Files.writeString(folder.resolve("script"), "true\n");
    Files.writeString(
        folder.resolve("policy.yaml"),
        "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]\n");
  }

  private ClusterSpec read(String text) throws IOException {
    ClusterFile.Decoded decoded =
        ClusterFile.read(Files.writeString(folder.resolve("cluster.yaml"), text), folder);
    return decoded.spec().orElseThrow(() -> new AssertionError(decoded.problems()));
  }

  private Logbook after(Change... changes) throws IOException {
    Logbook logbook = Logbook.NONE;
    for (Change change : changes) {
      logbook = logbook.start(List.of(change), Instant.EPOCH).finish();
    }
    return logbook.storing(AppliedSpec.of(Change.apply(List.of(changes), read(FILE))), _ -> true);
  }

  private static Change replace(String node, String spare) {
    return new Change(Change.Kind.REPLACE, node, "", spare);
  }

  private static Change move(String node, int from, int to) {
    return new Change(Change.Kind.MOVE, node, "192.0.2." + from, "192.0.2." + to);
  }

  @Test
  void aFileInWhichASpareInheritedItsZoneIsNotOutdated() throws IOException {
    String labeled =
        FILE.replace(
            "pool: big,", "pool: big, replace: true, labels: {topology.kubernetes.io/zone: c},");
    ClusterSpec before = read(labeled);
    // An earlier release wrote both the file and the logbook with the label.
    ClusterSpec file =
        read(
            labeled
                .replace("s1: 192.0.2.3, ", "")
                .replace("w1: {address: 192.0.2.2", "s1: {address: 192.0.2.3"));
    List<Change> changes = List.of(replace("w1", "s1"));
    Logbook unfinished =
        Logbook.NONE
            .storing(AppliedSpec.of(before), _ -> true)
            .start(changes, Instant.EPOCH)
            .retire(changes);
    Logbook finished = unfinished.finish().storing(AppliedSpec.of(file), _ -> true);

    assertThat(OutdatedFile.missing(file, unfinished)).isEmpty();
    assertThat(OutdatedFile.missing(file, finished)).isEmpty();
    NodeSpec resumed = new AppliedSpec(unfinished, file).toPlan(changes).workers().getFirst();
    assertThat(resumed.zone()).isEmpty();
    assertThat(resumed.replacement().replace()).contains(true);
    for (ClusterSpec local : List.of(file, before)) {
      assertThat(new AppliedSpec(finished, local).toPlan(List.of()).workers().getFirst().zone())
          .contains("c");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "demo | demo",
        "1.36.3 | 1.37.2",
        "200 | 100",
        "192.0.2.1 | 192.0.2.9",
        "m1: 192.0.2.1 | m1: 192.0.2.1, m2: 192.0.2.8",
        "metrics-server | local-storage",
        "addresses: {} | addresses: {search: [192.0.2.0/24]}",
        "s2: | s3:"
      })
  void aPendingEditIsIgnored(String from, String to) throws IOException {
    assertThat(new AppliedSpec(after(), read(FILE.replace(from, to))).toPlan(List.of()))
        .isEqualTo(read(FILE).with(EffectiveSpec.AS_APPLIED, true));
  }

  @Test
  void aRemovedAddonStaysInTheStoredConfiguration() throws IOException {
    assertThat(
            AppliedSpec.of(
                new AppliedSpec(after(), read(FILE.replaceFirst("addons:.*", "")))
                    .toPlan(List.of())))
        .isEqualTo(after().applied());
  }

  @Test
  void anEditOfTheAlertsBlocksNoRepair() throws IOException {
    String alerts =
        FILE.replace(
            "replace: {}",
            "replace: {}, alerts: {webhook: {env: OLD}, heartbeat: 'https://secret'}");
    Logbook logbook = Logbook.NONE.storing(AppliedSpec.of(read(alerts)), _ -> true);
    assertThat(logbook.applied().file()).contains("OLD").doesNotContain("https://secret");
    ClusterSpec planned =
        new AppliedSpec(logbook, read(alerts.replace("OLD", "NEW"))).toPlan(List.of());
    assertThat(AppliedSpec.of(planned)).isEqualTo(logbook.applied());
  }

  @Test
  void aMasterCannotChooseASecretOfTheControlMachine() throws IOException {
    AppliedSpec applied = new AppliedSpec(after(), read(FILE.replace("env: A", "env: OTHER")));
    assertThatThrownBy(() -> applied.toPlan(List.of())).hasMessageContaining("`failover` differs");
  }

  @ParameterizedTest
  @ValueSource(strings = {"script", "policy.yaml"})
  void anEditedLocalFileIsRefused(String name) throws IOException {
    Logbook logbook = after();
    Files.writeString(folder.resolve(name), "# edited\n", StandardOpenOption.APPEND);
    assertThatThrownBy(() -> new AppliedSpec(logbook, read(FILE)).toPlan(List.of()))
        .hasMessageContaining("differs from what was applied");
  }

  @Test
  void aFileOfAnyAgeCatchesUp() throws IOException {
    List<Change> history =
        List.of(
            move("s1", 3, 30),
            replace("w1", "s1"),
            move("m1", 1, 10),
            move("s2", 4, 1),
            replace("s1", "s2"),
            move("m1", 10, 11),
            new Change(Change.Kind.UPGRADE, "", "1.36.3", "1.36.8"));
    Logbook logbook = after(history.toArray(Change[]::new));
    ClusterSpec current = Change.apply(history, read(FILE));
    for (int age = 0; age <= history.size(); age++) {
      ClusterSpec file = Change.apply(history.subList(0, age), read(FILE));
      assertThat(Change.apply(OutdatedFile.missing(file, logbook), file)).isEqualTo(current);
      assertThat(new AppliedSpec(logbook, file).toPlan(List.of()))
          .isEqualTo(current.with(EffectiveSpec.AS_APPLIED, true));
      assertThat(OutdatedFile.problem(file, logbook, _ -> false).isPresent())
          .isEqualTo(age < history.size());
    }
  }

  @Test
  void laterEditsOfTheUserAreNotOutdated() throws IOException {
    Logbook logbook = after(replace("w1", "s1"), move("m1", 1, 10));
    String readded =
        FILE.replace("s1: 192.0.2.3, ", "").replace("workers:\n", "workers:\n  s1: 192.0.2.3\n");
    assertThat(
            OutdatedFile.problem(
                read(readded.replace("192.0.2.1}", "192.0.2.77}")), logbook, _ -> false))
        .isEmpty();
    assertThat(OutdatedFile.problem(read(readded), logbook, _ -> true))
        .as("m1 has moved back")
        .isEmpty();
  }

  @Test
  void aCachedConfigurationThatCannotBeReadIsIgnored() throws IOException {
    ClusterHome home = ClusterHome.beside(folder.resolve("cluster.yaml"), read(FILE).name());
    LogbookCache cache = new LogbookCache(home);
    cache.write(
        new LogbookStore.Reading(
            after(move("w1", 2, 9)),
            LogbookStore.Reading.NONE.pause(),
            List.of(),
            false,
            List.of()));
    assertThat(cache.read().logbook().entries()).hasSize(1);
    Files.writeString(
        home.autopilot(), Files.readString(home.autopilot()).replace("masters:", "future:"));
    assertThat(cache.read()).isEqualTo(LogbookStore.Reading.NONE);
  }

  @Test
  void theStatusFollowsMovedNodesUnlessTheyHaveMovedBack() throws IOException {
    ClusterSpec file = read(FILE);
    List<Change> changes = List.of(replace("w1", "s1"), move("s1", 3, 30), move("m1", 1, 10));
    Logbook logbook = after(changes.toArray(Change[]::new));
    assertThat(OutdatedFile.withReplacements(file, logbook, _ -> false))
        .isEqualTo(Change.apply(changes, file));
    assertThat(OutdatedFile.withReplacements(file, logbook, new NodeName("m1")::equals))
        .isEqualTo(Change.apply(changes.subList(0, 2), file));
  }

  @Test
  void theStatusUsesTheCachedAddressesOnlyIfNoMasterResponds() throws IOException {
    ClusterSpec file = read(FILE);
    ClusterHome home = ClusterHome.beside(folder.resolve("cluster.yaml"), file.name());
    new LogbookCache(home)
        .write(
            new LogbookStore.Reading(
                after(move("m1", 1, 10), move("w1", 2, 20)).numbered(1),
                Pause.NONE,
                List.of(),
                false,
                List.of()));
    assertThat(OutdatedFile.updatedIfLost(file, home, Set.of(new NodeName("w1")))).isEqualTo(file);
    assertThat(OutdatedFile.updatedIfLost(file, home, Set.of(new NodeName("m1"))))
        .isEqualTo(Change.apply(List.of(move("m1", 1, 10)), file));
  }
}
