package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterFile.Decoded;
import dev.mainstay.model.DnsSpec;
import dev.mainstay.model.DnsSpec.Resource;
import dev.mainstay.model.Nameserver;
import dev.mainstay.model.Quantity;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DnsReaderTest {
  private static Decoded decode(String lines) {
    return ClusterFile.decode(
        "name: demo\nkubernetes: 1.36.3\nmasters: {m1: 192.0.2.11}\n" + lines + "\n",
        Path.of("cluster.yaml"),
        Path.of("/home/ann"));
  }

  @Test
  void normalizesZonesAndNameservers() {
    DnsSpec dns =
        decode(
                "dns: {forward: {Corp.Example.: ['10.0.0.53:53', 10.0.0.53, '10.0.0.54:5353'], .:"
                    + " [192.0.2.53]}}")
            .spec()
            .orElseThrow()
            .network()
            .dns();
    assertThat(dns.forward())
        .hasToString("{.=[192.0.2.53], corp.example=[10.0.0.53, 10.0.0.54:5353]}");
  }

  @Test
  void anOmittedResourceKeepsTheDefaultOfKubeadm() {
    DnsSpec dns =
        decode("dns: {resources: {limits: {cpu: 0.5}}}").spec().orElseThrow().network().dns();
    assertThat(dns.effective(Resource.CPU_LIMIT)).contains(new Quantity("0.5"));
    assertThat(dns.effective(Resource.MEMORY_LIMIT)).contains(new Quantity("170Mi"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "forward: {'*.corp.example': [10.0.0.53]} | is not a DNS zone",
        "forward: {'a { b': [10.0.0.53]} | is not a DNS zone",
        "forward: {..: [10.0.0.53]} | is not a DNS zone",
        "forward: {svc.cluster.local: [10.0.0.53]} | the DNS domain of Services",
        "forward: {a.example: [10.0.0.53], A.example.: [10.0.0.54]} | is listed twice",
        "forward: {a.example: []} | must list 1 to 15 nameservers",
        "forward: {a.example: 10.0.0.53} | list",
        "forward: {a.example: [ns.example]} | is not the IP address of a nameserver",
        "forward: {a.example: ['10.0.0.53:65536']} | is not the IP address of a nameserver",
        "forward: {a.example: [127.0.0.53]} | forward queries to itself",
        "forward: {a.example: [10.96.0.10]} | forward queries to itself",
        "forward: {a.example: ['[fd00::53]:5353']} | pods have no address of that IP family",
        "replicas: 0 | 1 to 1000",
        "resources: {limits: {memory: 512m}} | at least 16Mi",
        "resources: {limits: {cpu: 1Gi}} | at least 1m",
        "resources: {requests: {memory: 256Mi}} | (256Mi) is higher than the limit (170Mi)",
        "resources: {limits: {cpu: 50m}} | (100m) is higher than the limit (50m)",
      })
  void rejectsSettingsThatWouldBreakCoreDns(String settings, String message) {
    Decoded decoded = decode("dns: {" + settings + "}");
    assertThat(decoded.spec()).isEmpty();
    assertThat(decoded.problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.what()).contains(message));
  }

  @Test
  void anyNameserverThatParsesIsOneWordAndParsesToItself() {
    Random random = new Random(39);
    List<String> parts =
        List.of(
            "10.0.0.53",
            "fd00::53",
            "[",
            "]",
            ":",
            ":53",
            ":5353",
            "0",
            " ",
            "\n",
            "{",
            "#",
            "%eth0",
            ".");
    int parsed = 0;
    for (int round = 0; round < 20_000; round++) {
      String text =
          random
              .ints(1 + random.nextInt(4), 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining());
      Optional<Nameserver> server = Nameserver.parse(text);
      if (server.isPresent()) {
        parsed++;
        assertThat(server.get().toString()).matches("[0-9a-f.:\\[\\]]+");
        assertThat(Nameserver.parse(server.get().toString())).as(text).isEqualTo(server);
      }
    }
    assertThat(parsed).isGreaterThan(500);
  }

  @Test
  void quantitiesCompareByAmount() {
    Random random = new Random(39);
    for (int round = 0; round < 1000; round++) {
      long number = 1L + random.nextInt(100_000);
      assertThat(new Quantity(number + "Gi"))
          .isEqualByComparingTo(new Quantity(number * 1024 + "Mi"))
          .isGreaterThan(new Quantity(number + "G"));
      assertThat(new Quantity(number + "k")).isEqualByComparingTo(new Quantity(number + "000"));
      assertThat(new Quantity(number + ".25")).isEqualByComparingTo(new Quantity(number + "250m"));
    }
    assertThat(Stream.of("", "Mi", "-1", "1.", "1 Mi", "1MB", "1\n", "1\"").map(Quantity::parse))
        .allMatch(Optional::isEmpty);
  }
}
