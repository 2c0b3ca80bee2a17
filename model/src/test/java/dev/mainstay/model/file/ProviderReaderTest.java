package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.NodeSpec;
import dev.mainstay.model.SshSpec;
import dev.mainstay.model.provider.NodeGroups;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ProviderReaderTest {
  private static final String PROVIDER =
      "provider: {hetzner: {token: sesame}, machine: {type: t, locations: [a], image: i}}";

  private static ClusterFile.Decoded decode(String keys) {
    return ClusterFile.decode(
        "{name: a, kubernetes: 1.36.8, " + keys.replace("PROVIDER", PROVIDER) + "}",
        Path.of("/c.yaml"),
        Path.of("/"));
  }

  @Test
  void theStoredConfigurationHasTheMembersAndTheLastNumberButNoToken() {
    ClusterSpec file =
        decode("PROVIDER, masters: 1, workers: {app: {count: 2, labels: {a: b}}, metal: 10.0.1.5}")
            .spec()
            .orElseThrow();
    assertThat(file.nodes())
        .extracting(NodeSpec::label)
        .containsExactly(
            "m1 (no server)", "metal (10.0.1.5)", "app1 (no server)", "app2 (no server)");
    NodeGroups groups = file.get(NodeGroups.KEY);
    NodeSpec master =
        groups
            .groups()
            .getFirst()
            .node(new NodeName("m7"))
            .at(new Address("10.0.0.7"), SshSpec.DEFAULT);
    String text =
        ClusterFileText.of(
            NodeGroups.withMembers(file, List.of(master))
                .with(NodeGroups.KEY, groups.with("id", groups.groups())));

    ClusterSpec stored =
        ClusterFile.decodeStored(text, Path.of("/c.yaml"), Path.of("/")).orElseThrow();

    assertThat(ClusterFileText.of(stored)).isEqualTo(text).doesNotContain("sesame");
    assertThat(stored.nodes())
        .extracting(NodeSpec::label)
        .containsExactly("m7 (10.0.0.7)", "metal (10.0.1.5)");
    assertThat(ClusterFileText.of(NodeGroups.withoutServers(stored)))
        .contains("m: 7")
        .doesNotContain("m7");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          masters: 3 | needs the key `provider`
          PROVIDER, masters: 0 | at least one master
          PROVIDER, masters: 2 | odd number
          PROVIDER, masters: 1, workers: {w: 2} | {count: NUMBER}
          PROVIDER, masters: 1, workers: {w: {labels: {a: b}}} | neither a count nor an address
          PROVIDER, masters: 1001 | 1000
          PROVIDER, masters: {k8: {count: 1}} | end with a letter
          PROVIDER, masters: {m: {count: 1, address: 10.0.0.1}} | address
          PROVIDER, masters: 1, workers: {m9: 10.0.0.1} | needs the name m9
          provider: {command: p}, masters: 1 | needs a machine
          provider: {command: p, alow: [], machine: {type: t, locations: a, image: i}}, masters: 1 | did you mean "allow"
          provider: {command: p, proxmox: {}, machine: {type: t, locations: a, image: i}}, masters: 1 | command and proxmox
          provider: {command: p, revokedKeys: [bob], machine: {type: t, locations: a, image: i}}, masters: 1 | not an SSH public key
          provider: {command: p, sshKeys: [KEY bob], revokedKeys: [KEY], machine: {type: t, locations: a, image: i}}, masters: 1 | also in `sshKeys`
          """)
  void explains(String keys, String text) {
    assertThat(decode(keys.replace("KEY", "ssh-ed25519 " + "A".repeat(68))).problems())
        .singleElement()
        .asString()
        .contains(text);
  }

  @Test
  void suggestsCountForAMisspelling() {
    assertThat(decode("PROVIDER, masters: 1, workers: {w: {cont: 2}}").problems().toString())
        .containsPattern("mean .?count");
  }

  @ParameterizedTest
  @CsvSource({"adress", "ip"})
  void aMisspelledAddressIsNotAGroup(String key) {
    assertThat(decode("PROVIDER, masters: 1, workers: {w1: {" + key + ": 10.0.0.1}}").problems())
        .anyMatch(problem -> problem.what().contains("did you mean \"address\""))
        .noneMatch(problem -> problem.what().contains("group"));
  }
}
