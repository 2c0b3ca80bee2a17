package dev.mainstay.model.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterFileError;
import dev.mainstay.model.Problem;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EndpointReaderTest {
  private static ClusterFile.Decoded decode(String lines) {
    return ClusterFile.decode(
        "name: demo\nkubernetes: 1.36.3\nmasters: {m1: 192.0.2.11}\nworkers: {w1: 192.0.2.21}\n"
            + lines
            + "\n",
        Path.of("cluster.yaml"),
        Path.of("/"));
  }

  @ParameterizedTest
  @CsvSource({
    "K8s.Example.com, k8s.example.com:6443",
    "lb:443, lb:443",
    "203.0.113.10:8443, 203.0.113.10:8443",
    "2001:DB8:0::10, [2001:db8::10]:6443",
    "[2001:db8::10]:443, [2001:db8::10]:443"
  })
  void normalizesTheExternalEndpoint(String written, String normalized) {
    assertThat(
            decode("externalEndpoint: '" + written + "'")
                .spec()
                .orElseThrow()
                .endpoints()
                .external()
                .orElseThrow())
        .hasToString(normalized);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "https://lb:6443",
        "lb:0",
        "lb:65536",
        "lb:",
        "lb/api",
        "*.example.com",
        "a b",
        "192.0.2.300",
        "0.0.0.0",
        "[lb]:443",
        "[::g]:443"
      })
  void refusesAnExternalEndpointThatIsNoHostAndPort(String written) {
    assertThat(decode("externalEndpoint: '" + written + "'").problems())
        .extracting(Problem::code)
        .containsExactly(ClusterFileError.INVALID_ADDRESS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "192.0.2.10/24 | is not an IP address",
        "k8s.example.com | is not an IP address",
        "127.0.0.1 | is not an IP address",
        "224.0.0.18 | is not an IP address",
        "2001:db8::10 | not in the IP family",
        "192.0.2.21 | the address of node w1",
        "10.244.0.5 | in the pod network",
        "10.96.0.5 | in the Service network",
        "192.0.2.105 | of the add-on load-balancer"
      })
  void refusesAVirtualIpThatNoMasterCanHold(String address, String message) {
    assertThat(
            decode(
                    "addons: {load-balancer: {addresses: [192.0.2.100-192.0.2.120]}}\nvirtualIP: '"
                        + address
                        + "'")
                .problems())
        .singleElement()
        .satisfies(problem -> assertThat(problem.what()).contains(message));
  }

  @Test
  void theCertificateGetsEachAddressOnce() {
    String both = "externalEndpoint: lb.example.com:443\nvirtualIP: 192.0.2.10\n";
    assertThat(
            decode(both + "certificates: {certSANs: [old.example.com, 192.0.2.10]}")
                .spec()
                .orElseThrow()
                .certSANs())
        .containsExactly("old.example.com", "192.0.2.10", "lb.example.com");
  }
}
