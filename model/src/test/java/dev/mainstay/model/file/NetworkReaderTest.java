package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterFile.Decoded;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.NetworkSpec;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NetworkReaderTest {
  private static final String IPV4 = "masters: {m1: 192.0.2.11}";
  private static final String IPV6 =
      "masters: {m1: '2001:DB8::11', m2: '2001:db8::12', m3: '2001:db8::13'}";

  private static Decoded decode(String nodes, String network) {
    return ClusterFile.decode(
        "name: demo\nkubernetes: 1.36.3\n" + nodes + "\nnetwork: {" + network + "}\n",
        Path.of("cluster.yaml"),
        Path.of("/home/ann"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "plugin: cilium, policies: true | none | | true",
        "plugin: none | none | | true",
        "backend: host-gw, policies: true | {} | | true",
        "plugin: flannel | none | no-service-proxy | true",
        "plugin: none, policies: true | {} | key-needs-flannel | true",
        "plugin: cilium, policies: false | {} | key-needs-flannel | true",
        "plugin: cilium, backend: vxlan | {} | key-needs-flannel | false",
        "backend: wireguard | {} | invalid-value | false",
        "plugin: cilium | false | wrong-value-type | false",
      })
  void checksSettingsAgainstThePlugin(
      String network, String kubeProxy, String code, boolean isValid) {
    Decoded decoded = decode(IPV4 + "\nkubeProxy: " + kubeProxy, network);
    assertThat(decoded.problems())
        .extracting(problem -> problem.code().id())
        .isEqualTo(Stream.ofNullable(code).toList());
    assertThat(decoded.spec().isPresent()).isEqualTo(isValid);
    decoded
        .spec()
        .ifPresent(spec ->
            assertThat(
                    ClusterFile.decodeStored(
                            ClusterFileText.of(spec), Path.of("stored"), Path.of("/"))
                        .orElseThrow()
                        .network())
                .isEqualTo(spec.network()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        IPV4 + " | | 10.244.0.0/16 | 10.96.0.0/12",
        IPV6 + " | | fd00:10:244::/56 | fd00:10:96::/112",
        IPV4
            + " | pods: [10.244.0.0/16, 'fd00:1::/56'] | 10.244.0.0/16,fd00:1::/56 |"
            + " 10.96.0.0/12,fd00:10:96::/112",
        IPV4
            + " | services: '10.96.0.0/16, fd00:2::/112' | 10.244.0.0/16,fd00:10:244::/56 |"
            + " 10.96.0.0/16,fd00:2::/112",
        IPV6
            + " | pods: 'fd00:1::/56,10.1.0.0/16' | fd00:1::/56,10.1.0.0/16 |"
            + " fd00:10:96::/112,10.96.0.0/12",
      })
  void whatIsLeftOutHasTheFamiliesOfTheRest(
      String nodes, String network, String pods, String services) {
    Decoded decoded = decode(nodes, network == null ? "" : network);
    assertThat(decoded.problems()).isEmpty();
    NetworkSpec spec = decoded.spec().orElseThrow().network();
    assertThat(spec.pods()).hasToString(pods);
    assertThat(spec.services()).hasToString(services);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        IPV4
            + " | pods: 'fd00:1::/56' | fd00:1::/56 is an IPv6 network, but the nodes have IPv4"
            + " addresses",
        IPV6 + " | pods: 10.244.0.0/16 | is an IPv4 network, but the nodes have IPv6 addresses",
        IPV4
            + " | pods: [10.244.0.0/16, 'fd00:1::/56'], services: 10.96.0.0/12 | have different IP"
            + " families",
        IPV4
            + " | pods: [10.244.0.0/16, 10.245.0.0/16] | must be a single network, or one IPv4 and"
            + " one IPv6 network",
        IPV6
            + " | pods: 'fd00:1::/32' | fd00:1::/32 is too large: the largest network that kubeadm"
            + " accepts for pods is a /48",
        IPV6
            + " | services: 'fd00:2::/64' | fd00:2::/64 is too large: the largest network that"
            + " kubeadm accepts for services is a /108",
        IPV6 + " | pods: '2001:db8::/56' | contains 2001:db8::11, the address of m1",
        "masters: {m1: 192.0.2.11, m2: '2001:db8::12', m3: 192.0.2.13} | pods: 10.244.0.0/16 | has"
            + " a different IP family than",
        "masters: {m1: 'fe80::1'} | pods: 'fd00:1::/56' | is not a valid host address",
      })
  void familiesThatDoNotGoTogetherAreRefused(String nodes, String network, String problem) {
    Decoded decoded = decode(nodes, network);
    assertThat(decoded.spec()).isEmpty();
    assertThat(decoded.problems()).extracting(Problem::what).anyMatch(its -> its.contains(problem));
  }

  @Test
  void theFileOfAnIpv6ClusterIsReadAsItWasWritten() {
    ClusterSpec spec = decode(IPV6, "pods: ['fd00:1::/56', 10.1.0.0/16]").spec().orElseThrow();
    String text = ClusterFileText.of(spec);
    assertThat(ClusterFile.decode(text, Path.of("cluster.yaml"), Path.of("/home/ann")).spec())
        .as(text)
        .get()
        .extracting(ClusterSpec::network, ClusterSpec::nodes)
        .containsExactly(spec.network(), spec.nodes());
  }
}
