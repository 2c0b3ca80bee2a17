package dev.mainstay.features.autopilot.instance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.cluster.fixture.Fixture;
import dev.mainstay.cluster.fixture.Groups;
import dev.mainstay.cluster.fixture.ScriptSandbox;
import dev.mainstay.cluster.pipeline.ControlMachine;
import dev.mainstay.features.autopilot.replacement.AppliedSpec;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.Role;
import dev.mainstay.model.file.AutopilotKeys;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Copies a cluster file to a sandbox with the real scripts, and reads it as an instance does. */
final class InstanceIT extends ScriptSandbox {
  private static final NodeSpec MASTER = Fixture.node("m1", Role.MASTER, "192.0.2.1");
  private static final String FILE =
      """
      name: demo
      kubernetes: 1.36.3
      ssh: {key: id_ed25519}
      masters: {m1: 192.0.2.1}
      host: {files: {/etc/motd: "my ü $(id).txt"}}
      addons: {web: {chart: ./chart}, keys: {manifests: sops.yaml}}
      autopilot: {runOn: masters, alerts: {webhook: {env: ALERT_URL}}}
      """;
  private static final String ACCOUNTS =
      """
      printf '%s\\n' root:x:0:0::/run/root:/bin/sh ann:x:7:7::/run/ann:/bin/sh > /etc/passwd
      mkdir -p /run/root/.ssh /run/ann
      printf 'ssh-ed25519 OWN me' > /run/root/.ssh/authorized_keys
      """;

  private Map<String, Part.Content> copies(Map<String, String> environment) throws IOException {
    Files.createDirectories(folder.resolve("chart"));
    for (var file :
        Map.of(
                "cluster.yaml",
                FILE,
                "id_ed25519",
                "PRIVATE",
                "chart/key",
                "PRIVATE",
                "my ü $(id).txt",
                "hello",
                "sops.yaml",
                "key: AGE-SECRET-KEY-1PRIVATE")
            .entrySet()) {
      Files.writeString(folder.resolve(file.getKey()), file.getValue());
    }
    return CopiedFiles.of(
        new ControlMachine(
            folder.resolve("cluster.yaml"), folder, environment, Optional.empty(), List.of()));
  }

  private String receive(Part part, int missingBytes) throws IOException {
    ByteArrayOutputStream stream = new ByteArrayOutputStream();
    part.writeTo(stream);
    Path input =
        Files.write(
            folder.resolve("stream"),
            Arrays.copyOf(stream.toByteArray(), stream.size() - missingBytes));
    return "%s %s < %s\n".formatted(script("autopilot/instance/receive"), part.name(), input);
  }

  @Test
  void anInstanceGetsTheFilesAndSecretsButNoKey() throws Exception {
    Map<String, Part.Content> files =
        copies(Map.of("ALERT_URL", "https://example.com/a'b\n$c", "OTHER", "PRIVATE"));
    files.put("unit", Part.InMemory.of("[Unit]"));
    files.put("mainstay", Part.InMemory.of("exit 11"));
    Part config = new Part(Instance.CONFIG, files);
    Path copy = folder.resolve("copy");
    var result =
        sandbox(
            ACCOUNTS
                + "mkdir -p /etc/systemd/system\n"
                + receive(config, 0)
                + script("autopilot/instance/start")
                + " +config\ncp -r %s %s\n".formatted(Instance.DIRECTORY, copy)
                + "grep -rl PRIVATE %s >&2\nexport SSH_CONNECTION='a 1 b 2222'\n".formatted(copy)
                + script("autopilot/instance/inspect")
                + " files");
    assertThat(result.err()).isEmpty();
    InstanceReport report = InstanceReport.parse(MASTER, result.out());
    assertThat(report.port()).contains(2222);
    assertThat(config.isOn(report)).isTrue();
    files.put(
        Instance.copyOfVariable("ALERT_URL"), Part.InMemory.of("https://example.com/a'b\n$d"));
    assertThat(config.isOn(report)).isFalse();

    Instance instance = new Instance(copy);
    ClusterSpec spec =
        ClusterFile.read(copy.resolve("cluster.yaml"), instance, instance::resolve)
            .spec()
            .orElseThrow();
    assertThat(
            spec.get(AutopilotKeys.AUTOPILOT).alerts().webhook().orElseThrow().reveal("", Map.of()))
        .isEqualTo("https://example.com/a'b\n$c");
    assertThat(AppliedSpec.of(spec))
        .isEqualTo(
            AppliedSpec.of(
                ClusterFile.read(folder.resolve("cluster.yaml"), folder).spec().orElseThrow()));
  }

  @Test
  void aMissingSecretIsNotCopiedAsAnEmptyOne() {
    assertThatThrownBy(() -> copies(Map.of())).hasMessageContaining("ALERT_URL is not set");
  }

  @Test
  void aTruncatedCopyIsNeverUsed() throws Exception {
    var result =
        sandbox(
            receive(new Part("lib", Map.of("a.jar", Part.InMemory.of("0123456789"))), 6)
                + "ls "
                + Instance.DIRECTORY);
    assertThat(result.err()).contains("transfer-incomplete");
    assertThat(result.out()).isEmpty();
  }

  @Test
  void eachAccountThatHasGotTheKeysFollowsThemUntilTheyAreRemoved() throws Exception {
    String authorize = script("autopilot/instance/authorize");
    String show = "cat /run/{root,ann}/.ssh/authorized_keys; echo\n";
    var result =
        sandbox(
            ACCOUNTS
                + authorize
                + " $'k A mainstay-autopilot@m1\\nk B mainstay-autopilot@m2'\nSUDO_USER=ann "
                + authorize
                + " 'k C mainstay-autopilot@m3'\n"
                + show
                + script("autopilot/instance/remove")
                + "\n"
                + show);
    assertThat(result.err()).isEmpty();
    assertThat(result.out())
        .isEqualTo(
"""
ssh-ed25519 OWN me
k C mainstay-autopilot@m3
k C mainstay-autopilot@m3

ssh-ed25519 OWN me

""");
  }

  @Test
  void anUnreachableMasterKeepsItsKeyAndAWorkerCannotAddOne() {
    ClusterSpec spec = Fixture.spec(2, 1);
    String own = Groups.key("m1");
    Map<NodeName, InstanceReport> reports = new HashMap<>();
    Map.of(
            "m1",
                "managed yes\nkey %1$s\nauthorized %1$s mainstay-autopilot@m1\nauthorized B mainstay-autopilot@m2\nauthorized OLD mainstay-autopilot@m9\n"
                    .formatted(own),
            "w1",
                "managed yes\nkey %s\nauthorized EVIL mainstay-autopilot@m2\n"
                    .formatted(Groups.key("w1")))
        .forEach((name, output) ->
            reports.put(
                new NodeName(name), InstanceReport.parse(Fixture.node(spec, name), output)));
    assertThat(new InstanceKeys(spec, reports).lines(Map.of()))
        .containsExactlyInAnyOrder(own + " mainstay-autopilot@m1", "B mainstay-autopilot@m2");
  }
}
