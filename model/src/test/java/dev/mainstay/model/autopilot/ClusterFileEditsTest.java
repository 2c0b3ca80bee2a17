package dev.mainstay.model.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ClusterFileEditsTest {
  private static final Change MOVE = new Change(Change.Kind.MOVE, "m1", "192.0.2.1", "192.0.2.9");
  private static final Change REPLACE = new Change(Change.Kind.REPLACE, "m1", "192.0.2.1", "s1");
  private final Random random = new Random(66);

  @Test
  void theEditedFileDecodesToTheChangedCluster() {
    for (int round = 0; round < 100; round++) {
      String network = random.nextBoolean() ? "192.0.2." : "2001:db8::";
      List<String> parts =
          new ArrayList<>(List.of("name: demo # kept", "kubernetes: 1.36.3 # kept"));
      parts.add("masters:" + mapping(List.of("m1"), network, 1));
      parts.add("workers:" + mapping(List.of("w1", "w2"), network, 2));
      parts.add("spares:" + mapping(List.of("s1", "s2"), network, 4));
      Collections.shuffle(parts, random);
      String text = String.join("\n# kept\n", parts).replace("\n", pick(List.of("\n", "\r\n")));
      ClusterSpec spec = decode(text);
      List<Change> changes = new ArrayList<>();
      for (int n = 0; n < 3; n++) {
        ClusterSpec now = Change.apply(changes, spec);
        changes.add(
            random.nextBoolean() && !now.spares().isEmpty()
                ? Change.replace(pick(now.nodes()), pick(now.spares()).name())
                : Change.move(pick(now.machines()), new Address(network + (50 + n))));
      }
      changes.add(new Change(Change.Kind.UPGRADE, "", "1.36.3", "1.36.4"));

      ClusterFileEdits.Result result = ClusterFileEdits.apply(text, changes);

      assertThat(result.manual()).as(text).isEmpty();
      assertThat(decode(result.text())).as(text).isEqualTo(Change.apply(changes, spec));
      assertThat(result.text().split("# kept", -1))
          .as(text)
          .hasSameSizeAs(text.split("# kept", -1));
      assertThat(result.text()).doesNotContainPattern(text.contains("\r") ? "[^\r]\n" : "\r");
    }
  }

  private String mapping(List<String> names, String network, int first) {
    boolean isFlow = random.nextBoolean();
    List<String> machines = new ArrayList<>();
    for (String name : names) {
      int number = first + machines.size();
      boolean isInline = isFlow || random.nextBoolean();
      String address = "\"" + network + number + "\"";
      List<String> keys =
          new ArrayList<>(
              List.of(
                  "ssh:" + entries(List.of("port: 220" + number, "key: ~/" + name), isInline, 6),
                  "hostKey: ssh-ed25519 " + name.repeat(20)));
      if (!name.startsWith("s")) {
        keys.addAll(
            List.of(
                "providerID: x://" + name,
                "labels: {a: b}",
                "kubelet: {providerID: 'x://" + name + "'}"));
      }
      keys.removeIf(_ -> random.nextBoolean());
      keys.add("address: " + address);
      Collections.shuffle(keys, random);
      machines.add(
          name + ":" + (random.nextInt(3) == 0 ? " " + address : entries(keys, isInline, 4)));
    }
    return entries(machines, isFlow, 2);
  }

  private static String entries(List<String> entries, boolean isFlow, int indent) {
    String line = "\n" + " ".repeat(indent);
    return isFlow
        ? " {" + String.join(", ", entries) + "}"
        : line + "# kept" + line + String.join(line, entries);
  }

  private <T> T pick(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  private static ClusterSpec decode(String text) {
    ClusterFile.Decoded decoded =
        ClusterFile.decode(text, Path.of("cluster.yaml"), Path.of("/home"));
    return decoded.spec().orElseThrow(() -> new AssertionError(text + decoded.problems()));
  }

  @Test
  void namesNodeFilesAndSharedValuesAreLeftToAPerson() {
    Map.of(
            "masters: {m1: m1.example}",
            "the name m1.example",
            "masters: {from: nodes.json}",
            "the file nodes.json",
            "masters: {m1: &a 192.0.2.1}\ncertSANs: [*a]",
            "safely")
        .forEach((text, reason) -> {
          ClusterFileEdits.Result result = ClusterFileEdits.apply(text, List.of(MOVE));
          assertThat(result.text()).isEqualTo(text);
          assertThat(result.manual().get(MOVE)).contains(reason);
        });
  }

  @Test
  void aReplacementExpandsAliasesAndCanBeRepeated() {
    String start = "ssh: &a {port: 2}\nmasters:\n";
    assertThat(
            ClusterFileEdits.apply(
                    start
                        + "  m1: 192.0.2.1 # rack 1\n"
                        + "spares:\n"
                        + "  s1: {address: 192.0.2.2, ssh: *a}\n",
                    List.of(REPLACE, REPLACE))
                .text())
        .isEqualTo(start + "  s1: {address: 192.0.2.2, ssh: {port: 2}} # rack 1\n");
  }
}
