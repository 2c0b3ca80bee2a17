package dev.mainstay.cluster.ingress;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.mainstay.controller.acme.AcmeState;
import dev.mainstay.controller.acme.Attempts;
import dev.mainstay.controller.acme.DomainState;
import dev.mainstay.model.ClusterFile;
import dev.mainstay.model.ClusterSpec;
import dev.mainstay.model.KubernetesVersion;
import dev.mainstay.model.NodeName;
import dev.mainstay.model.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.json.JsonMapper;

final class IngressHealthTest {
  private static final Instant NOW = Instant.parse("2027-01-04T00:00:00Z");
  private static final Attempts IDLE = new Attempts(0, 0, false, "");
  private static final long LATER = NOW.plus(Duration.ofDays(20)).getEpochSecond();
  private static final List<String> EXPECTED =
      List.of("192.0.2.1", "192.0.2.2", PublicAddresses.canonical("2001:db8::1"));

  @TempDir Path directory;

  private static List<String> problems(
      long checked, long expires, Attempts attempts, String... addresses) {
    AcmeState state =
        new AcmeState(
            "",
            0,
            checked,
            Map.of(
                "a.example",
                new DomainState(
                    List.of(addresses), "Name or service not known", expires, attempts)));
    return texts(new DomainHealth(List.of("a.example"), EXPECTED, state, NOW).problems());
  }

  private static List<String> problems(String... addresses) {
    return problems(NOW.getEpochSecond(), LATER, IDLE, addresses);
  }

  private static List<String> texts(List<Problem> problems) {
    assertThat(problems).noneMatch(Problem::isError);
    return problems.stream().map(problem -> problem.where() + " " + problem.what()).toList();
  }

  @Test
  void recordsMustMatchInEachFamilyThatTheyHave() {
    assertThat(problems("192.0.2.1", "192.0.2.2")).isEmpty();
    assertThat(problems("192.0.2.1", "192.0.2.2", "2001:db8:0:0:0:0:0:1")).isEmpty();
    assertThat(problems("192.0.2.1")).containsExactly("a.example has no DNS record for 192.0.2.2");
    assertThat(problems("192.0.2.1", "192.0.2.2", "2001:db8::9"))
        .singleElement()
        .asString()
        .contains("resolves to 2001:db8:");
    assertThat(problems())
        .singleElement()
        .asString()
        .contains("does not resolve", "Name or service not known");
  }

  @Test
  void aFailedRenewalHasItsCauseBeforeTheCertificateExpires() {
    assertThat(
            problems(
                NOW.getEpochSecond(),
                LATER,
                new Attempts(1, LATER, false, "caa :: forbidden"),
                "192.0.2.1",
                "192.0.2.2"))
        .containsExactly(
            "a.example its certificate expires at 2027-01-24T00:00:00Z, and was not renewed: caa ::"
                + " forbidden");
  }

  @Test
  void anOldCheckIsNotHealth() {
    assertThat(problems(NOW.getEpochSecond() - 3600, 1, IDLE, "192.0.2.1", "192.0.2.2"))
        .containsExactly(
            "addons.ingress.https no master has checked the certificates since"
                + " 2027-01-03T23:00:00Z",
            "a.example has no valid certificate yet");
  }

  private ClusterSpec spec(String workers, String ingress) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("cluster.yaml"),
            "name: demo\nkubernetes: %s\nmasters: {m1: 192.0.2.11}\nworkers: {%s}\naddons: {ingress: {%s}}\n"
                .formatted(KubernetesVersion.DEFAULT, workers, ingress));
    ClusterFile.Decoded decoded = ClusterFile.read(file, directory);
    return decoded
        .spec()
        .orElseThrow(() -> new IllegalArgumentException(decoded.problems().toString()));
  }

  @Test
  void theSelectedNodesHaveThePublicAddresses() throws IOException {
    String workers =
        "w1: {address: 192.0.2.21, ssh: {address: 203.0.113.1}}, w2: {address: 192.0.2.22, labels:"
            + " {edge: a}, taints: ['edge:NoSchedule']}, w3: {address: 192.0.2.23, labels: {edge:"
            + " a}, taints: ['edge:NoExecute']}";
    ClusterSpec all =
        spec(workers, "expose: nodes, https: {email: a@example.com, domains: [Shop.Example.COM.]}");
    ClusterSpec edge = spec(workers, "expose: nodes, nodeSelector: {edge: a}");
    assertThat(PublicAddresses.records(all))
        .isEqualTo("\nThe ingress needs these DNS records:\n    shop.example.com  A  203.0.113.1");
    assertThat(PublicAddresses.of(spec("", "expose: nodes"))).containsExactly("192.0.2.11");
    assertThat(PublicAddresses.records(spec(workers, ""))).isEmpty();
    assertThat(PublicAddresses.change(all, all)).isEmpty();
    assertThat(PublicAddresses.change(spec(workers, ""), spec(workers, ""))).isEmpty();
    assertThat(PublicAddresses.change(spec(workers, ""), all).orElseThrow().what())
        .contains("no external address and no node ports");
    assertThat(PublicAddresses.change(all, edge).orElseThrow().what())
        .endsWith("add 192.0.2.22; remove 203.0.113.1");
    assertThat(
            PublicAddresses.changeOfServers(
                    edge, edge.workers(), List.of(new NodeName("w1"), new NodeName("w2")))
                .orElseThrow()
                .what())
        .endsWith("add the address of w2; remove 192.0.2.22");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          expose: provider | only to servers that Mainstay creates
          expose: nodes, nodeSelector: {a: b} | no node has the labels
          nodeSelector: {a: b} | this key needs `expose`
          https: {email: a@example.com, domains: ["*.example.com"]} | cert-manager
          https: {email: a@example.com, domains: ["https://example.com"]} | is not a DNS name
          https: {email: a@example.com, domains: [192.0.2.1]} | is not a DNS name
          https: {email: a@example.com, domains: []} | between 1 and 50
          https: {email: ../a@example.com, domains: [example.com]} | email address
          https: {domains: [example.com]} | email
          """)
  void aMistakeHasAClearError(String ingress, String message) {
    assertThatThrownBy(() -> spec("", ingress)).hasMessageContaining(message);
  }

  @Test
  void anUnhealthyTargetHasItsCause() throws IOException {
    ClusterSpec spec =
        spec("w1: 192.0.2.21, w2: 192.0.2.22, w3: 192.0.2.23, w4: 192.0.2.24", "expose: nodes");
    TraefikPods pods =
        new TraefikPods(
            JsonMapper.shared()
                .readTree(
                    """
                    {"items": [
                      {"spec": {"nodeName": "w1.demo.internal"}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}},
                      {"spec": {"nodeName": "w2.demo.internal"}, "status": {"containerStatuses": [{"state": {"waiting": {"reason": "CrashLoopBackOff"}}}]}}]}
                    """));
    assertThat(
            texts(
                new TargetHealth(spec, node -> !node.name().value().equals("w4"), pods).problems()))
        .zipSatisfy(
            List.of(
                "w2 .*not ready [(]CrashLoopBackOff[)]", "w3 .*no Traefik pod.*", "w4 .*not Ready"),
            (text, pattern) -> assertThat(text).matches(pattern));
  }
}
