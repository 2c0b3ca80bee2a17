package dev.mainstay.cluster.encryption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.bundle.Bundle;
import dev.mainstay.cluster.facts.Stage;
import dev.mainstay.cluster.fixture.FakeHost;
import dev.mainstay.cluster.fixture.FakeHosts;
import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Reports;
import dev.mainstay.cluster.observe.ClusterFacts;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.ComponentSettings;
import dev.mainstay.model.Failure;
import dev.mainstay.model.SecuritySpec;
import dev.mainstay.model.components.ApiServerFlags;
import dev.mainstay.model.components.EncryptionFile;
import dev.mainstay.ssh.Output;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EncryptionGuardTest {
  private static final ClusterSpec SPEC = Fixture.spec(3, 0);
  private static final String OWN_FILE = ApiServerFlags.path(EncryptionFile.FLAG);
  private static final String OLD = "{aescbc: {keys: [{name: a, secret: b2xk}]}}";
  private static final String NEW = "{aescbc: {keys: [{name: b, secret: bmV3}]}}";

  private final FakeHosts hosts = new FakeHosts();
  private final Bundle bundle;

  EncryptionGuardTest(@TempDir Path folder) {
    bundle = Fixture.bundle(folder);
  }

  private static String configuration(String... providers) {
    return "resources: [{resources: [secrets], providers: [%s]}]"
        .formatted(String.join(", ", providers));
  }

  private static ClusterSpec withOwn(String configuration) {
    return SPEC.with(
        new ComponentSettings(
            Map.of(),
            Map.of(EncryptionFile.FLAG, OWN_FILE),
            Map.of(EncryptionFile.FLAG, configuration),
            Map.of(),
            ComponentSettings.ContainerdSettings.NONE,
            Map.of(),
            Map.of(),
            List.of(),
            Map.of()));
  }

  private ClusterFacts mastersWithOwnFile(int reachable) {
    return Fixture.facts(
        SPEC.masters().stream()
            .limit(reachable)
            .map(master -> {
              FakeHost host = new FakeHost(master).at(Stage.PROVISIONED, SPEC, bundle);
              host.runtime =
                  Reports.runtime(
                      Map.of(),
                      Map.of("kube-apiserver", "- --encryption-provider-config=" + OWN_FILE));
              return host.facts();
            })
            .toList(),
        Optional.empty());
  }

  private void change(String current, String wanted, int reachable) throws InterruptedException {
    hosts.answer("encryption/own-configuration", new Output(0, current, ""));
    new EncryptionGuard(hosts).check(withOwn(wanted), mastersWithOwnFile(reachable));
  }

  @Test
  void aNewKeyIsAcceptedInTwoSteps() throws InterruptedException {
    change(configuration(OLD), configuration(OLD, NEW), 3);
    change(configuration(OLD, NEW), configuration(NEW, OLD), 3);
    change(configuration(NEW, OLD), configuration(NEW), 3);
    assertThat(hosts.ran).hasSize(9);
  }

  @Test
  void aNewKeyInTheFirstPositionIsRefusedWithoutShowingIt() {
    assertThatThrownBy(() -> change(configuration(OLD), configuration(NEW, OLD), 3))
        .isInstanceOf(Failure.Refused.class)
        .hasMessageContaining(
            "does not yet have the provider that the new configuration lists first for secrets")
        .hasMessageNotContaining("bmV3");
  }

  @Test
  void aNewValueUnderAnOldNameIsRefused() {
    assertThatThrownBy(
            () -> change(configuration(OLD), configuration(OLD.replace("b2xk", "bmV3")), 3))
        .isInstanceOf(Failure.Refused.class);
  }

  @Test
  void encryptingAnotherResourceInOneStepIsRefused() {
    String current = configuration(OLD, "{identity: {}}");
    assertThatThrownBy(() -> change(current, current.replace("secrets", "secrets, configmaps"), 3))
        .hasMessageContaining("for configmaps");
  }

  @Test
  void droppingTheKeyThatStillWritesIsRefused() {
    assertThatThrownBy(() -> change(configuration(OLD, NEW), configuration(NEW), 3))
        .hasMessageContaining("removes the provider");
  }

  @Test
  void aKeyCannotMoveToTheFirstPositionWhileAMasterIsUnreachable() {
    assertThatThrownBy(() -> change(configuration(OLD, NEW), configuration(NEW, OLD), 2))
        .hasMessageContaining("while a master is unreachable");
  }

  @Test
  void managedKeysAndTheUsersOwnDoNotReplaceEachOther() {
    EncryptionGuard guard = new EncryptionGuard(hosts);
    assertThatThrownBy(() ->
            guard.check(SPEC.with(new SecuritySpec(true, Optional.empty())), mastersWithOwnFile(3)))
        .hasMessageContaining("your own encryption configuration: m1, m2, m3");
    ClusterFacts managed = new SimulatedMasters(SPEC, bundle).with("key-1-aa", "identity").facts();
    assertThatThrownBy(() -> guard.check(withOwn(configuration(OLD)), managed))
        .hasMessageContaining("keys that Mainstay manages");
  }
}
