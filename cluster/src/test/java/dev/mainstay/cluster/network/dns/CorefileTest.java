package dev.mainstay.cluster.network.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.Nameserver;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CorefileTest {
  private static final String KUBEADM =
      """
      .:53 {
          errors
          kubernetes cluster.local in-addr.arpa ip6.arpa {
             fallthrough in-addr.arpa ip6.arpa
          }
          prometheus :9153
          forward . /etc/resolv.conf {
             max_concurrent 1000
          }
          cache 30
          loop
      }
      """;
  private static final String EDITED =
      "own.example:53 {\n    forward . 192.0.2.9\n}\n"
          + KUBEADM.replace(
              "    forward .",
              "    # ours {\n    forward a.corp.example. 192.0.2.8\n    forward .");

  private static Map<String, List<Nameserver>> zones(String... names) {
    return Stream.of(names)
        .collect(
            Collectors.toMap(
                name -> name,
                _ -> List.of(Nameserver.parse("10.0.0.53").orElseThrow()),
                (first, _) -> first,
                TreeMap::new));
  }

  private static String edit(String text, Map<String, List<Nameserver>> wanted) {
    return Corefile.withForwarding(text, wanted, Map.of()).orElseThrow();
  }

  private static List<String> forwards(String text) {
    return text.lines()
        .map(String::strip)
        .filter(line -> line.startsWith("forward "))
        .map(line -> line.replaceFirst("forward (\\S+ \\S+).*", "$1"))
        .toList();
  }

  @Test
  void putsEachZoneAfterItsSubdomainsAndBeforeTheNameserversOfTheHost() {
    assertThat(forwards(edit(EDITED, zones(".", "corp.example", "b.a.corp.example"))))
        .containsExactly(
            ". 192.0.2.9",
            "b.a.corp.example 10.0.0.53",
            "a.corp.example. 192.0.2.8",
            "corp.example 10.0.0.53",
            ". 10.0.0.53",
            ". /etc/resolv.conf");
  }

  @Test
  void recognizesItsDirectivesAfterKubeadmHasDroppedTheComments() {
    Map<String, List<Nameserver>> zones = zones("corp.example");
    String migrated =
        edit(KUBEADM, zones).replaceAll(" #.*", "").replace("       policy", "        policy");
    assertThat(Corefile.areEquivalent(edit(migrated, zones), migrated)).isTrue();
    assertThat(Corefile.withForwarding(migrated, Map.of(), zones)).contains(KUBEADM);
  }

  @Test
  void needsAServerBlockForTheRootZoneOnlyIfThereAreZones() {
    String other = "corp.example {\n    whoami\n}\n";
    assertThat(Corefile.withForwarding(other, zones("a.example"), Map.of())).isEmpty();
    assertThat(edit(other, Map.of())).isEqualTo(other);
  }

  @Test
  void theResultDependsOnlyOnTheLastSettingsAndKeepsManualEdits() {
    Random random = new Random(39);
    List<String> names =
        List.of(
            ".",
            "example",
            "corp.example",
            "a.corp.example",
            "b.a.corp.example",
            "local",
            "10.in-addr.arpa");
    for (String original : List.of(KUBEADM, EDITED, ". {\n  whoami\n}")) {
      String text = original;
      for (int round = 0; round < 300; round++) {
        Map<String, List<Nameserver>> wanted =
            zones(
                random
                    .ints(random.nextInt(6), 0, names.size())
                    .mapToObj(names::get)
                    .toArray(String[]::new));
        text = edit(text, wanted);
        assertThat(text).isEqualTo(edit(original, wanted));
        assertThat(edit(text, Map.of())).isEqualTo(original);
        List<String> own =
            forwards(text).stream()
                .filter(line -> line.endsWith(" 10.0.0.53"))
                .map(line -> line.split(" ", 2)[0])
                .toList();
        assertThat(own).containsExactlyInAnyOrderElementsOf(wanted.keySet());
        for (int i = 0; i < own.size(); i++) {
          String earlier = own.get(i);
          assertThat(own.subList(i + 1, own.size()))
              .noneMatch(later -> earlier.equals(".") || later.endsWith("." + earlier));
        }
      }
    }
  }
}
