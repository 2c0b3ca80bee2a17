package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.Address;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterFile.Decoded;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NameResolver;
import dev.mainstay.model.NodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NamedAddressesTest {
  private static final Map<String, String> DNS =
      Map.of(
          "four", "192.0.2.4",
          "also-four", "192.0.2.4",
          "six", "2001:db8::6",
          "both", "192.0.2.5 2001:db8::5",
          "several", "192.0.2.7 192.0.2.8");

  @TempDir Path folder = Path.of("");
  private final List<String> asked = new ArrayList<>();

  private final NameResolver resolver =
      (_, queries) -> {
        queries.forEach(query -> asked.add(query.name()));
        return queries.stream()
            .collect(
                Collectors.toMap(
                    NameResolver.Query::node,
                    query ->
                        NameResolver.Answer.of(
                            Stream.of(DNS.getOrDefault(query.name(), "").split(" ", -1))
                                .flatMap(text -> Address.parse(text).stream())
                                .toList())));
      };

  private Path file(String nodes) throws IOException {
    return Files.writeString(
        folder.resolve("cluster.yaml"), "name: demo\nkubernetes: 1.36.3\n" + nodes);
  }

  private Decoded read(String nodes) throws IOException {
    return ClusterFile.read(file(nodes), folder, resolver);
  }

  private List<String> addresses(String nodes) throws IOException {
    return read(nodes).spec().orElseThrow().nodes().stream()
        .map(node -> node.address().value())
        .toList();
  }

  @Test
  void picksTheIpFamilyOfTheCluster() throws IOException {
    assertThat(addresses("masters: {m1: both}")).containsExactly("192.0.2.5");
    assertThat(addresses("masters: {m1: both}\nworkers: {w1: six}"))
        .containsExactly("2001:db8::5", "2001:db8::6");
    assertThat(addresses("masters: {m1: both}\nworkers: {w1: {address: '2001:db8::9'}}"))
        .containsExactly("2001:db8::5", "2001:db8::9");
    assertThat(addresses("masters: {m1: both}\nnetwork: {pods: 'fd00:1::/56'}"))
        .containsExactly("2001:db8::5");
    assertThat(read("masters: {m1: four}\nworkers: {w1: six}").problems().toString())
        .contains("workers.w1: six has no IPv4 address");
  }

  @Test
  void checksResolvedAddressesLikeWrittenOnes() throws IOException {
    assertThat(read("masters: {m1: four}\nworkers: {w1: also-four}").problems().toString())
        .contains("192.0.2.4 is already the address of m1");
  }

  @Test
  void warnsOfANameWithSeveralAddresses() throws IOException {
    assertThat(read("masters: {m1: several}").problems())
        .singleElement()
        .asString()
        .contains("warning", "Mainstay uses 192.0.2.7");
  }

  @Test
  void anUnknownNameIsAnErrorAtItsLineButOnlyAWarningInValidation() throws IOException {
    Decoded decoded = read("masters: {m1: nowhere}");
    assertThat(decoded.spec()).isEmpty();
    assertThat(decoded.problems().toString())
        .contains(":3:15  masters.m1: nowhere cannot be resolved", "ssh: {address: nowhere}");
    assertThat(ClusterFile.validate(file("masters: {m1: nowhere}"), folder, resolver).problems())
        .singleElement()
        .matches(problem -> !problem.isError());
  }

  @Test
  void resolvesNothingInAFileWithErrorsNorLoginAddresses() throws IOException {
    assertThat(read("masters: {m1: four}\nwrong: 1").spec()).isEmpty();
    assertThat(addresses("masters: {m1: {address: 10.0.0.1, ssh: {address: four}}}"))
        .containsExactly("10.0.0.1");
    assertThat(asked).isEmpty();
  }

  @Test
  void theStoredConfigurationNeedsNoResolverAndKeepsTheLogin() throws IOException {
    ClusterSpec spec =
        read("masters: {m1: four}\nssh: {jump: {address: bastion}}").spec().orElseThrow();
    NodeSpec stored =
        ClusterFile.decodeStored(ClusterFileText.of(spec), folder.resolve("stored"), folder)
            .orElseThrow()
            .masters()
            .getFirst();
    assertThat(stored.address().value()).isEqualTo("192.0.2.4");
    assertThat(stored.ssh().destination()).contains("four");
    assertThat(stored.ssh().jump()).isEqualTo(spec.masters().getFirst().ssh().jump());
  }
}
